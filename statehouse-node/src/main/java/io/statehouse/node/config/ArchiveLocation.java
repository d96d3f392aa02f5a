package io.statehouse.node.config;

import io.statehouse.proto.file.TypedPath;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The validated location of an archive. */
public sealed interface ArchiveLocation {
    /** A directory, which need not exist yet. */
    record Directory(Path path) implements ArchiveLocation {}

    /**
     * A prefix in an S3 bucket.
     *
     * @param prefix empty, or ending with a slash
     * @param endpoint null for AWS
     * @param region empty if the AWS configuration determines it
     */
    record Bucket(String name, String prefix, @Nullable URI endpoint, String region) implements ArchiveLocation {
        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,254}");
        private static final Pattern REGION = Pattern.compile("[A-Za-z0-9_-]*");
        private static final Set<String> INVALID_SEGMENTS = Set.of("", ".", "..");
        private static final String NO_CREDENTIALS =
                " must not contain credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead";

        /** Returns the {@code s3://} URL. */
        public String url() {
            return "s3://" + name + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
        }

        private static Bucket parse(String source, String path, Settings settings) {
            String[] segments = path.replaceFirst("/+$", "").split("/", -1);
            if (!NAME.matcher(segments[0]).matches()) {
                // A secret key may contain slashes, so the @ need not be in the first segment.
                throw new ConfigException(
                        path.contains("@")
                                ? source + NO_CREDENTIALS
                                : source + " has no valid bucket name: s3://" + path
                                        + "; expected s3://BUCKET/PREFIX, with the server in archive.s3.endpoint");
            }
            var prefix = new StringBuilder();
            for (String segment : Arrays.asList(segments).subList(1, segments.length)) {
                if (segment.contains("?")) {
                    throw new ConfigException(
                            source + " must not have a query; use archive.s3.endpoint and archive.s3.region");
                }
                if (INVALID_SEGMENTS.contains(segment)) {
                    throw new ConfigException(source + " has an empty, . or .. segment: s3://" + path);
                }
                prefix.append(segment).append('/');
            }
            String region = settings.text(Setting.ARCHIVE_S3_REGION);
            if (!REGION.matcher(region).matches()) {
                throw new ConfigException(
                        settings.name(Setting.ARCHIVE_S3_REGION) + " is not a region, such as eu-west-1: " + region);
            }
            return new Bucket(segments[0], prefix.toString(), endpointOf(settings), region);
        }

        private static @Nullable URI endpointOf(Settings settings) {
            String text = settings.text(Setting.ARCHIVE_S3_ENDPOINT);
            String source = settings.name(Setting.ARCHIVE_S3_ENDPOINT);
            if (text.isEmpty()) {
                return null;
            }
            if (text.contains("@")) {
                throw new ConfigException(source + NO_CREDENTIALS);
            }
            String invalid = source + " is not a URL such as https://s3.example.com:9000: " + text;
            try {
                URI endpoint = new URI(text.replaceFirst("/+$", ""));
                boolean isHttp = "http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme());
                if (!isHttp || endpoint.getHost() == null || endpoint.getQuery() != null) {
                    throw new ConfigException(invalid);
                }
                return endpoint;
            } catch (URISyntaxException e) {
                throw new ConfigException(invalid);
            }
        }
    }

    /**
     * Parses {@code s3://BUCKET/PREFIX}, a {@code file://} URL or a path.
     *
     * @param source the setting or argument that holds the URL, for error messages
     * @throws ConfigException if the URL or an {@code archive.s3} setting is invalid
     */
    static ArchiveLocation parse(String source, String url, Settings settings) {
        Matcher parts = Pattern.compile("(?s)([A-Za-z][A-Za-z0-9+.-]*):(/.*)").matcher(url);
        if (!parts.matches()) {
            return directory(source, url);
        }
        String scheme = String.valueOf(parts.group(1)).toLowerCase(Locale.ROOT);
        String rest = String.valueOf(parts.group(2));
        if (scheme.equals("s3") && rest.startsWith("//")) {
            return Bucket.parse(source, rest.substring(2), settings);
        }
        if (scheme.equals("file") && rest.startsWith("///")) {
            return directory(source, decoded(rest.substring(2)));
        }
        throw new ConfigException(source + " must be s3://BUCKET/PREFIX, file:///PATH or a path, but starts with "
                + scheme + ":; the URL of an S3-compatible server belongs in archive.s3.endpoint");
    }

    /** Decodes percent escapes. A path that is not a valid URL path, for example one with a space, is used as typed. */
    private static String decoded(String path) {
        try {
            URI uri = new URI("file://" + path);
            return uri.getQuery() == null && uri.getFragment() == null ? String.valueOf(uri.getPath()) : path;
        } catch (URISyntaxException e) {
            return path;
        }
    }

    private static Directory directory(String source, String path) {
        if (path.isBlank()) {
            throw new ConfigException(source + " is blank; specify s3://BUCKET/PREFIX or a directory");
        }
        try {
            return new Directory(TypedPath.of(path).toAbsolutePath().normalize());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(source + ": " + e.getMessage());
        }
    }
}
