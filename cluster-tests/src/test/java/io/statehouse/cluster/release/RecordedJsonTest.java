package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.json.JsonSyntaxException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordedJsonTest {
    private final RecordedJson recorded = new RecordedJson();

    @Test
    void newMembersAreCompatible() throws JsonSyntaxException {
        assertThat(differences("{'a':[{'b':1}],'at':'$millis'}", "{'new':0,'a':[{'b':1,'c':2}],'at':1700000000000}"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':null}      | {}
            {'a':1,'b':2}   | {'b':2,'a':1}
            {'a':1.50}      | {'a':1.5}
            {'a':1}         | {'a':'1'}
            [1]             | [1,2]
            ['$time']       | [null]
            ['$id1','$id1'] | ['x','y']
            """)
    void removalsAndChangesAreReported(String released, String current) throws JsonSyntaxException {
        assertThat(differences(released, current)).hasSize(1);
    }

    private List<String> differences(String released, String current) throws JsonSyntaxException {
        return recorded.differences(
                Transcript.parse(released.replace('\'', '"')), Transcript.parse(current.replace('\'', '"')));
    }
}
