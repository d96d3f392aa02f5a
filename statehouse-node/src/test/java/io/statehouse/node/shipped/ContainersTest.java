package io.statehouse.node.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Dockerfile, Compose's and Kubernetes's files say nothing that the daemon would not understand. */
class ContainersTest {
    private static final String DOCKERFILE = Shipped.read(Shipped.ROOT.resolve("Dockerfile"));
    private static final Pattern DEFAULTED = Pattern.compile("\\$\\{[A-Z_]+:-([^}]*)}");
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Path CHART = Shipped.ROOT.resolve("packaging/helm/statehouse");

    private static String instruction(String name) {
        return DOCKERFILE
                .replaceAll("\\\\\n\\s*", " ")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .reduce((first, last) -> last)
                .orElseThrow(() -> new AssertionError("no " + name))
                .substring(name.length() + 1);
    }

    private static String variable(String name) {
        for (String word : instruction("ENV").split(" ", -1)) {
            if (word.startsWith(name + "=")) {
                return word.substring(name.length() + 1);
            }
        }
        throw new AssertionError("no variable " + name);
    }

    @Test
    void theImageKeepsItsDataInAVolume() {
        assertThat(instruction("VOLUME")).isEqualTo(variable("STATEHOUSE_DATA_DIR"));
    }

    /** Maven builds nothing while the file of a module is missing. */
    @Test
    void theImageIsBuiltFromAllThatMavenAsksFor() {
        List<String> seen = Shipped.read(Shipped.ROOT.resolve(".dockerignore"))
                .lines()
                .filter(line -> line.startsWith("!"))
                .map(line -> line.substring(1))
                .toList();

        assertThat(seen).contains("pom.xml", "mvnw", ".mvn", "scripts");
        assertThat(MODULE.matcher(Shipped.read(Shipped.ROOT.resolve("pom.xml")))
                        .results()
                        .map(module -> module.group(1)))
                .hasSizeGreaterThan(5)
                .allMatch(module -> seen.contains(module)
                        || seen.contains(module + "/pom.xml")
                        || seen.contains(module.replaceAll("/.*", "/*/pom.xml")));
    }

    /** Builds of one image for several services run at once, and the last ones fail. */
    @Test
    void composeBuildsTheImageOnceAndAsksNoRegistryForIt() {
        var services =
                Yaml.read(Shipped.ROOT.resolve("docker-compose.yml")).getFirst().at("services");

        assertThat(List.of("n1", "n2", "n3")).allSatisfy(id -> {
            assertThat(services.at(id, "image").text()).isEqualTo("statehouse:local");
            assertThat(services.at(id, "pull_policy").text()).isEqualTo("never");
            assertThat(services.at(id).has("build")).isEqualTo(id.equals("n1"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aNodeOfComposeIsOneThatStarts(String id) {
        var compose = Yaml.read(
                        Shipped.ROOT.resolve("docker-compose.yml"),
                        text -> DEFAULTED.matcher(text).replaceAll("$1"))
                .getFirst();
        var service = compose.at("services", id);
        Map<String, String> environment =
                new TreeMap<>(service.at("environment").texts());
        environment.put("STATEHOUSE_DATA_DIR", variable("STATEHOUSE_DATA_DIR"));

        var config = Shipped.config(environment);

        assertThat(config.self().id())
                .isEqualTo(id)
                .isEqualTo(service.at("hostname").text());
        assertThat(config.members()).hasSize(3);
        assertThat(config.self().apiAddress()).isEqualTo(id + ":50051");
        assertThat(service.at("volumes").items().getFirst().text()).isEqualTo(id + ":" + config.dataDirectory());
        assertThat(service.at("ports").items())
                .extracting(Yaml::text)
                .allMatch(port -> port.startsWith("127.0.0.1:"))
                .satisfiesExactly(
                        api -> assertThat(api)
                                .endsWith(":" + config.apiAddress().port()),
                        http -> assertThat(http)
                                .endsWith(":" + config.httpAddress().port()));
        assertThat(config.agents().hosts()).contains(id);
        assertThat(service.at("restart").text()).isEqualTo("unless-stopped");
        assertThat(environment.get("STATEHOUSE_JVM_OPTS")).startsWith("-Xmx");
        assertThat(service.at("read_only").text()).isEqualTo("true");
        assertThat(service.at("cap_drop").text()).isEqualTo("[ALL]");
        assertThat(service.at("security_opt").text()).contains("no-new-privileges:true");
        assertThat(compose.at("volumes").has(id)).isTrue();
    }

    @Test
    void prometheusCollectsFromTheNodesOfComposeAndKnowsTheAlertRules() {
        var prometheus =
                Yaml.read(Shipped.FILES.resolve("prometheus/prometheus.yml")).getFirst();

        var targets = prometheus.at("scrape_configs").items().getFirst().at("static_configs");

        assertThat(targets.items().getFirst().at("targets").text()).isEqualTo("[n1:3030, n2:3030, n3:3030]");
        for (Yaml file : prometheus.at("rule_files").items()) {
            assertThat(Shipped.FILES.resolve("prometheus").resolve(file.text())).exists();
        }
    }

    @Test
    void chartRunsPodsAsTheUserOfTheImage() {
        String[] ids = instruction("USER").split(":", -1);

        assertThat(Shipped.read(CHART.resolve("values.yaml")))
                .contains("runAsUser: " + ids[0], "runAsGroup: " + ids[1]);
    }

    /** A chart cannot read files outside its directory. */
    @Test
    void chartHasACurrentCopyOfTheAlertRules() {
        assertThat(CHART.resolve("files/alerts.yml"))
                .hasSameBinaryContentAs(Shipped.FILES.resolve("prometheus/alerts.yml"));
    }
}
