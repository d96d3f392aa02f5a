package io.statehouse.cluster.cases;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.EmbeddedStatehouse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java client with the protobuf, gRPC, Guava and Gson versions that application frameworks impose. */
@Tag("cluster")
class FrameworkVersionsCase {
    private record Bom(String group, String artifact, String version) {
        String module() {
            return artifact + "-" + version;
        }

        String dependencies() {
            return """
                    <dependencyManagement><dependencies><dependency>
                      <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version><type>pom</type><scope>import</scope>
                    </dependency></dependencies></dependencyManagement>
                    <dependencies><dependency>
                      <groupId>io.statehouse</groupId><artifactId>statehouse-client</artifactId><version>%s</version>
                    </dependency></dependencies>
                    """.formatted(group, artifact, version, OutsideProject.VERSION);
        }
    }

    private static final List<Bom> BOMS = List.of(
            new Bom("org.springframework.boot", "spring-boot-dependencies", "4.0.10"),
            new Bom("org.springframework.boot", "spring-boot-dependencies", "4.1.0"),
            new Bom("io.quarkus", "quarkus-bom", "3.33.2"),
            new Bom("io.quarkus.platform", "quarkus-bom", "3.38.1"));

    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>shop</groupId><artifactId>%s</artifactId><version>1</version><packaging>pom</packaging>
              %s
            </project>
            """;

    private static final String PROGRAM = """
            import io.statehouse.client.*;
            import java.util.Map;

            public class Shop {
                public static void main(String[] arguments) {
                    var options = ClientOptions.of(arguments[0]).namespace(arguments[1]);
                    try (var db = StatehouseClient.connect(options.callTimeout(java.time.Duration.ofMinutes(1)))) {
                        db.put("ada", "seat", Json.of("7A"));
                        db.put("ada", "photo", Json.of("p".repeat(2_000_000)));
                        db.agentLayer().execute("state.update", Map.of("guild_id", "g", "state_update", Map.of("a", 1)));
                        try (var events = db.replay(ReplayQuery.allAgents())) {
                            System.out.println("seat " + db.get("ada", "seat").require().text()
                                    + ", photo " + db.get("ada", "photo").require().utf8Length()
                                    + ", first key " + events.next().operations().get(0).key().key());
                        }
                        try {
                            db.commit(Commit.builder().put("ada", "seat", Json.of(1))
                                    .require(Condition.versionEquals(StateKey.of("ada", "seat"), 7)).build());
                        } catch (StatehouseException.Refused expected) {
                            System.out.println(expected.code());
                        }
                    }
                }
            }
            """;

    @Test
    void clientCommitsAndReadsUnderEachBom(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        for (Bom bom : BOMS) {
            Path module = Files.createDirectory(folder.resolve(bom.module()));
            Files.writeString(module.resolve("pom.xml"), POM.formatted(bom.module(), bom.dependencies()));
        }
        String modules = BOMS.stream()
                .map(bom -> "<module>" + bom.module() + "</module>")
                .collect(joining("", "<modules>", "</modules>"));
        Files.writeString(folder.resolve("pom.xml"), POM.formatted("all", modules));
        Path program = Files.writeString(folder.resolve("Shop.java"), PROGRAM);
        new OutsideProject(folder).maven(Map.of(), "dependency:build-classpath", "-Dmdep.outputFile=classpath");

        try (var node = EmbeddedStatehouse.inMemory()) {
            for (Bom bom : BOMS) {
                Path module = folder.resolve(bom.module());
                var java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        Files.readString(module.resolve("classpath")),
                        program.toString(),
                        node.address(),
                        bom.module());

                assertThat(OutsideProject.run(java, module.resolve("shop.log"), 3))
                        .as(bom.module())
                        .contains("seat \"7A\", photo 2000002, first key seat", "CONFLICT");
            }
        }
    }
}
