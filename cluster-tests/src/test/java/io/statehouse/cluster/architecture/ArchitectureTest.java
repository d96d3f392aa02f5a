package io.statehouse.cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The arrows of docs/architecture.md hold, and each of them is known to bite. */
class ArchitectureTest {
    private static JavaClasses shipped;

    @BeforeAll
    static void readAllClasses() {
        // The laws ask for the names of what a class uses. Else that is read, too, from the JDK to RocksDB, and what it
        // uses.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        shipped = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                // What is generated is a third of all classes and uses nothing but protobuf and gRPC.
                .withImportOption(location ->
                        !location.contains("/statehouse/proto/v1/") && !location.contains("/statehouse/proto/storage/"))
                .importPackages("io.statehouse");
    }

    static List<Law> laws() {
        return Laws.ALL;
    }

    @ParameterizedTest
    @MethodSource("laws")
    void theLawHolds(Law law) {
        law.rule().as(law.claim()).allowEmptyShould(true).check(shipped);
    }

    @Tag("cluster")
    @ParameterizedTest
    @MethodSource("laws")
    void theLawBites(Law law, @TempDir Path scratch) {
        var verdict = law.rule().evaluate(Offenders.compile(law.offender(), scratch));

        assertThat(verdict.hasViolation()).isTrue();
    }

    /** The laws name packages, and this module shares its prefix with the node. */
    @Test
    void agentModuleHoldsExactlyItsPackages() {
        var modules = shipped.stream()
                .filter(type -> type.getPackageName().startsWith("io.statehouse.node."))
                .collect(Collectors.partitioningBy(
                        ArchitectureTest::isInAgentModule,
                        Collectors.mapping(type -> type.getPackageName().split("\\.", -1)[3], Collectors.toSet())));

        assertThat(modules.get(true)).containsExactlyInAnyOrderElementsOf(Laws.AGENT_MODULE);
        assertThat(modules.get(false)).doesNotContainAnyElementsOf(Laws.AGENT_MODULE);
    }

    private static boolean isInAgentModule(JavaClass type) {
        return type.getSource().orElseThrow().getUri().toString().contains("/statehouse-agent/");
    }

    @Test
    void everyModuleIsThere() {
        assertThat(List.of("statemachine", "raft", "node", "client", "cli", "proto"))
                .allSatisfy(module -> assertThat(shipped)
                        .anySatisfy(type -> assertThat(type.getPackageName()).startsWith("io.statehouse." + module)));
    }
}
