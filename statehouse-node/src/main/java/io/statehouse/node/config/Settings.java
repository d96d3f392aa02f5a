package io.statehouse.node.config;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.TypedPath;
import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.Quotes;
import io.statehouse.proto.text.Spelling;
import io.statehouse.proto.text.TextInput;
import io.statehouse.proto.text.UnreadableTextException;
import io.statehouse.proto.text.YesOrNo;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The value and source of every setting, in order of precedence: flag, environment, file, default. */
public final class Settings {
    /** Variables that clients and scripts use, which are not reported as unknown settings. */
    private static final Set<String> FOREIGN_ENVS = Set.of(
            "STATEHOUSE_URL",
            "STATEHOUSE_NAMESPACE",
            "STATEHOUSE_TIMELINE",
            "STATEHOUSE_TIMEOUT",
            "STATEHOUSE_TLS",
            "STATEHOUSE_TOKEN",
            "STATEHOUSE_TOKEN_FILE",
            "STATEHOUSE_ADDRESS",
            "STATEHOUSE_CONFIG",
            "STATEHOUSE_HOME",
            "STATEHOUSE_JVM_OPTS",
            "STATEHOUSE_DEDICATED",
            "STATEHOUSE_DIST",
            "STATEHOUSE_CLUSTER_DIR",
            "STATEHOUSE_API_PORT",
            "STATEHOUSE_RAFT_PORT",
            "STATEHOUSE_HTTP_PORT",
            "STATEHOUSE_HTTP_URL",
            "STATEHOUSE_READY_SECONDS",
            "STATEHOUSE_UMASK",
            "STATEHOUSE_ARCHIVE",
            "STATEHOUSE_DEBUG",
            "STATEHOUSE_BASE_IMAGE",
            "STATEHOUSE_JDK_IMAGE",
            "STATEHOUSE_PROMETHEUS_IMAGE");

    private static final Pattern COMMENT = Pattern.compile("\\s#");

    /** The prefix of a setting's name in the environment or on the command line. */
    private static final Pattern OTHER_FORM = Pattern.compile("^(statehouse_|--)");

    /** Matches the values that Kubernetes injects per Service, such as STATEHOUSE_TLS_PORT for statehouse-tls. */
    private static final Pattern OF_SERVICE = Pattern.compile("(tcp|udp|sctp)://");

    private static final int TYPO_DISTANCE_MAX = 2;
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final Map<Setting, Given> values;
    private final OtelVariables otel;
    private final List<String> warnings;

    private Settings(Map<Setting, Given> values, OtelVariables otel, List<String> warnings) {
        this.otel = otel;
        this.values = values;
        this.warnings = warnings;
    }

    /** A value and its source. */
    private record Given(String text, String origin) {}

    /** Merges flags, environment, file and defaults, in that order of precedence. */
    public static Settings resolve(Map<Setting, String> flags, Map<String, String> environment, @Nullable Path file) {
        Map<Setting, Given> values = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            values.put(setting, new Given(setting.fallback(), "default"));
        }
        List<String> warnings = new ArrayList<>(unknownEnvs(environment));
        if (file != null) {
            values.putAll(fromFile(file, warnings));
        }
        Map<Setting, Given> fromEnvironment = fromEnvironment(environment);
        values.forEach((setting, given) -> {
            if (!fromEnvironment.containsKey(setting) && !given.text().isEmpty()) {
                warnings.addAll(blankEnvs(environment, setting, given));
            }
        });
        values.putAll(fromEnvironment);
        flags.forEach((setting, text) -> values.put(setting, new Given(text, "flag " + setting.flag())));
        var settings = new Settings(values, new OtelVariables(environment), warnings);
        warnings.addAll(settings.blankSwitches());
        warnings.addAll(settings.otel.warnings());
        return settings;
    }

    /** Warns about blank switches, as from {@code --auth "$AUTH"} with an unset variable or a bare {@code auth}. */
    private List<String> blankSwitches() {
        return values.keySet().stream()
                .filter(setting -> setting.isSwitch() && text(setting).isEmpty())
                .map(setting -> name(setting) + " is blank, which means false; set it to true to turn it on")
                .toList();
    }

    private static Map<Setting, Given> fromFile(Path file, List<String> warnings) {
        Properties properties = new Properties() {
            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                Object before = super.put(key, value);
                if (before != null) {
                    warnings.add(key + " appears more than once in " + file + "; the last value is used");
                }
                return before;
            }
        };
        try {
            properties.load(new StringReader(TextInput.read(file, FILE_BYTES_MAX)));
        } catch (NoSuchFileException e) {
            throw new ConfigException("there is no configuration file " + file);
        } catch (UnreadableTextException e) {
            throw new ConfigException("the configuration file " + e.getMessage());
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException("cannot read the configuration file " + file + ": " + FileProblem.of(e));
        }
        Map<Setting, Given> values = new EnumMap<>(Setting.class);
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            Setting setting = Setting.ofKey(Quotes.without(key));
            if (setting == null) {
                throw new ConfigException("unknown setting " + key + " in " + file + "; did you mean "
                        + Spelling.nearest(inFormOfFile(key), Setting.allKeys()) + "?");
            }
            // If a setting has two names, the preferred one sorts first.
            values.putIfAbsent(setting, given(setting, properties.getProperty(key), "file " + file));
        }
        return values;
    }

    /** Converts a variable or flag name to a file key. Environment files are easily confused with settings files. */
    private static String inFormOfFile(String name) {
        return OTHER_FORM
                .matcher(name.toLowerCase(Locale.ROOT))
                .replaceFirst("")
                .replace('_', '.')
                .replace('-', '.');
    }

    /** Rejects a trailing comment, which would become part of the value and, for example, change a path. */
    private static Given given(Setting setting, String text, String origin) {
        String value = Quotes.without(text);
        if (!setting.isSecret() && COMMENT.matcher(value).find()) {
            throw new ConfigException(
                    setting.key() + " (" + origin + ") is '" + value + "'; a comment must be on its own line");
        }
        return new Given(value, origin);
    }

    private static Map<Setting, Given> fromEnvironment(Map<String, String> environment) {
        Map<Setting, Given> values = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            for (String env : setting.envs()) {
                Given given = given(setting, environment.getOrDefault(env, ""), "env " + env);
                if (!given.text().isEmpty()) {
                    values.putIfAbsent(setting, given);
                }
            }
        }
        return values;
    }

    /**
     * Warns about blank variables, which are ignored. Orchestrators set missing values to the empty string, and that
     * must not override the file, for example by disabling authentication.
     */
    private static List<String> blankEnvs(Map<String, String> environment, Setting setting, Given instead) {
        return setting.envs().stream()
                .filter(environment::containsKey)
                .map(env -> "environment variable " + env + " is blank and ignored; " + setting.key()
                        + " is taken from the " + instead.origin())
                .toList();
    }

    /** Rejects likely typos. Other unknown names only warn, since orchestrators inject names like STATEHOUSE_PORT. */
    private static List<String> unknownEnvs(Map<String, String> environment) {
        Set<String> known = Setting.allEnvs().collect(Collectors.toSet());
        List<String> unknown = environment.keySet().stream()
                .filter(name -> name.startsWith("STATEHOUSE_") && !known.contains(name) && !FOREIGN_ENVS.contains(name))
                .sorted()
                .toList();
        for (String name : unknown) {
            String nearest = Spelling.nearest(name, Setting.allEnvs());
            boolean isTyped =
                    !OF_SERVICE.matcher(environment.getOrDefault(name, "")).lookingAt();
            if (isTyped && Spelling.distance(name, nearest) <= TYPO_DISTANCE_MAX) {
                throw new ConfigException("unknown environment variable " + name + "; did you mean " + nearest + "?");
            }
        }
        return unknown.stream()
                .map(name -> "environment variable " + name + " is not a setting; ignored")
                .toList();
    }

    OtelVariables otel() {
        return otel;
    }

    String text(Setting setting) {
        return given(setting).text();
    }

    /** Returns a directory setting. Rejects a blank value, which would mean the working directory. */
    Path directory(Setting setting) {
        if (text(setting).isEmpty()) {
            throw new ConfigException(name(setting) + " is blank; specify a directory, such as ./data");
        }
        return path(setting);
    }

    Path path(Setting setting) {
        try {
            return TypedPath.of(text(setting));
        } catch (InvalidPathException e) {
            throw new ConfigException(
                    name(setting) + " has characters that the locale of this process cannot encode in a path: "
                            + text(setting) + "; use a UTF-8 locale: LC_ALL=C.UTF-8");
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name(setting) + ": " + e.getMessage());
        }
    }

    boolean isDefault(Setting setting) {
        return given(setting).origin().equals("default");
    }

    private Given given(Setting setting) {
        return Objects.requireNonNull(values.get(setting));
    }

    public boolean isOn(Setting setting) {
        String text = text(setting);
        return !text.isEmpty()
                && YesOrNo.of(text)
                        .orElseThrow(() -> new ConfigException(name(setting) + " is neither true nor false: " + text));
    }

    long number(Setting setting, long min, long max) {
        long value = numberOf(setting)
                .orElseThrow(() -> new ConfigException(name(setting) + " is not a whole number: " + text(setting)));
        if (value < min || value > max) {
            throw new ConfigException(name(setting) + " is " + value + ", not between " + min + " and " + max);
        }
        return value;
    }

    Duration duration(Setting setting, Duration min) {
        long millis = numberOf(setting)
                .orElseThrow(() -> new ConfigException(
                        name(setting) + " is not a duration with a unit, such as 30s or 6h: " + text(setting)));
        if (millis < min.toMillis()) {
            throw new ConfigException(
                    name(setting) + " is " + text(setting) + "; the minimum is " + min.toMillis() + "ms");
        }
        return Duration.ofMillis(millis);
    }

    private OptionalLong numberOf(Setting setting) {
        try {
            return setting.numberIn(text(setting));
        } catch (AmbiguousAmountException e) {
            throw new ConfigException(name(setting) + ": " + e.getMessage());
        }
    }

    String name(Setting setting) {
        return setting.key() + " (" + given(setting).origin() + ")";
    }

    /** Returns the warnings to log once at startup. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns one line per setting: name, value (secrets masked) and source. */
    public List<String> describe() {
        Map<String, String> lines = new TreeMap<>();
        values.forEach((setting, given) ->
                lines.put(setting.key(), setting.key() + " = " + shown(setting, given) + "  # " + given.origin()));
        return List.copyOf(lines.values());
    }

    /** Returns the value of each setting by name, with secrets masked. */
    Map<String, String> shown() {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((setting, given) -> texts.put(setting.key(), shown(setting, given)));
        return texts;
    }

    /** Normalizes numbers and durations, so that equal values compare equal across nodes. */
    private String shown(Setting setting, Given given) {
        if (setting.isNumber() || setting.isDuration()) {
            var number = numberOf(setting);
            return number.isPresent() ? number.getAsLong() + (setting.isDuration() ? "ms" : "") : given.text();
        }
        return setting.isSecret() && !given.text().isEmpty() ? "********" : given.text();
    }
}
