package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.Comparison;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ErasureTarget;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.FieldCondition;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.GetStatesResponse;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.ListOrder;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads of many keys at one moment, and listings of some of an agent's. */
@Timeout(60)
class ChosenReadsTest extends NativeSession {
    @Test
    void oneCallReadsAHeadItsChannelsAndItsPendingWrites() {
        commit(put("head", "{\"id\":7}"), put("b/a", "1"), put("b/b", "2"), put("b/c", "3"), put("b/d", "4"));
        CommitResponse last = commit(put("b/e", "5"), put("w/7/1", "1"), put("w/7/2", "2"), put("w/7/3", "3"));

        GetStatesResponse state = client.stub()
                .getStates(GetStatesRequest.newBuilder()
                        .addGets(get("head"))
                        .addGets(get("never"))
                        .addScans(scan("b/"))
                        .addScans(scan("w/7/").setList(newest().setLimit(2)))
                        .setOptions(AS_JSON)
                        .build());

        assertThat(state.getGets(0).getJson().toStringUtf8()).isEqualTo("{\"id\":7}");
        assertThat(state.getGets(1).getExists()).isFalse();
        assertThat(keys(state.getScans(0))).containsExactly("b/a", "b/b", "b/c", "b/d", "b/e");
        assertThat(keys(state.getScans(1))).containsExactly("w/7/3", "w/7/2");
        assertThat(state.getReadTs()).isGreaterThanOrEqualTo(last.getCommitTs());
        assertThat(state.getScans(0).getReadTs()).isEqualTo(state.getReadTs());
    }

    @Test
    void followReturnsThePrefixesAndRangesThatAValueLists() {
        commit(IntStream.range(100, 300)
                .mapToObj(number -> put("i/" + number, "1"))
                .toArray(TransactionOperation[]::new));
        commit(
                put("c/7", "1"),
                put("c/8", "1"),
                put("w/7/a", "1"),
                put("😀", "1"),
                put("😁", "1"),
                put("😂", "1"),
                delete("i/111"));

        assertThat(followed("[\"w/7/\", \"c/7\", \"none\"]")).containsExactly("w/7/a", "c/7");
        assertThat(followed("[[\"i/109\", \"i/112\"]]")).containsExactly("i/109", "i/110", "i/112");
        assertThat(followed("[[\"i/111\", \"i/250\"]]"))
                .hasSize(139)
                .startsWith("i/112")
                .endsWith("i/250");
        assertThat(followed("[[\"c/7\", \"c/7\"], [\"c/8\", \"c/7\"], [\"\", \"c/7\"]]"))
                .containsExactly("c/7", "c/7");
        assertThat(followed("[[\"😀\", \"😁\"]]")).containsExactly("😀", "😁");
        assertThat(followed("[1, null, [\"c\"], [\"c\", 2], \"\\ud800\", \"c\\u0000\", {}, \"c/8\"]"))
                .containsExactly("c/8");
        assertThat(followed("\"c/\"")).isEmpty();
    }

    @Test
    void followReportsThatALimitCutItShort() {
        commit(put("small", "1"), put("large", '"' + "x".repeat(900_000) + '"'));

        GetStatesResponse tooMany = follow("[" + "\"small\",".repeat(100) + "\"small\"]");
        GetStatesResponse tooLarge = follow("[" + "\"large\",".repeat(20) + "\"small\"]");

        assertThat(tooMany.getFollowedCount()).isEqualTo(100);
        assertThat(tooMany.getFollowedAll()).isFalse();
        assertThat(tooLarge.getFollowedList())
                .isNotEmpty()
                .allMatch(entry -> entry.getKey().equals("large"));
        assertThat(tooLarge.getFollowedAll()).isFalse();
    }

    @Test
    void erasureChangesTheEpoch() {
        commit(put("secret", "1"));
        long before = follow("[]").getErasureEpoch();
        assertThat(follow("[]").getErasureEpoch()).isEqualTo(before);

        ErasureServiceGrpc.newBlockingStub(client.stub().getChannel())
                .erase(EraseRequest.newBuilder()
                        .setNamespace(namespace)
                        .addTargets(ErasureTarget.newBuilder()
                                .setKind(ErasureTarget.Kind.KEY)
                                .setAgentId(ADA)
                                .setName("secret"))
                        .setReason("test")
                        .setTxnId(namespace)
                        .build());

        assertThat(follow("[]").getErasureEpoch()).isGreaterThan(before);
    }

    @Test
    void listingStartsAfterAKeyInEitherOrder() {
        commit(put("a", "0"), put("b/1", "1"), put("b/2", "2"), put("b/3", "3"), put("b/4", "4"), put("c", "5"));
        ListOptions.Builder forward = order(ListOrder.LIST_ORDER_FIRST_KEY);
        ListOptions.Builder backward = order(ListOrder.LIST_ORDER_LAST_KEY);

        assertThat(pages(scan("b/").setPageSize(1).setList(forward.setAfter("b/2"))))
                .containsExactly("b/3", "b/4");
        assertThat(pages(scan("b/").setPageSize(1).setList(backward.setAfter("b/3"))))
                .containsExactly("b/2", "b/1");
        assertThat(pages(scan("b/").setList(backward.setAfter("b/35").setLimit(2))))
                .containsExactly("b/3", "b/2");
        assertThat(pages(scan("b/").setList(backward.setAfter("b/")))).isEmpty();
        for (ListOptions.Builder invalid : List.of(backward.setAfter("d"), newest().setAfter("b/2"))) {
            assertThat(refused(
                            Status.Code.INVALID_ARGUMENT,
                            ErrorCode.INVALID_REQUEST,
                            () -> pages(scan("b/").setList(invalid))))
                    .hasMessageContaining("list.after");
        }
    }

    @Test
    void allOfItIsOfTheMomentThatIsAskedFor() {
        CommitResponse before = commit(put("a", "1"), put("b", "1"));
        commit(put("a", "2"), delete("b"));
        ReadOptions then = AS_JSON.toBuilder().setCommitTs(before.getCommitTs()).build();

        GetStatesResponse state = client.stub()
                .getStates(GetStatesRequest.newBuilder()
                        .addGets(get("a"))
                        .addScans(scan(""))
                        .setOptions(then)
                        .build());

        assertThat(state.getGets(0).getJson().toStringUtf8()).isEqualTo("1");
        assertThat(keys(state.getScans(0))).containsExactly("a", "b");
        assertThat(state.getReadTs()).isEqualTo(before.getCommitTs());
    }

    @Test
    void manyReadsAreBoundedAndSayWhatIsWrong() {
        GetStatesRequest tooMany = GetStatesRequest.newBuilder()
                .addAllGets(Collections.nCopies(1_001, get("k").build()))
                .build();
        var failure = refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> client.stub().getStates(tooMany));
        assertThat(failure).hasMessageContaining("getStatesKeysMax");
        GetStatesRequest tooManyLists = GetStatesRequest.newBuilder()
                .addAllScans(Collections.nCopies(101, scan("").build()))
                .build();
        assertThat(refused(
                        Status.Code.INVALID_ARGUMENT,
                        ErrorCode.LIMIT_EXCEEDED,
                        () -> client.stub().getStates(tooManyLists)))
                .hasMessageContaining("getStatesScansMax");

        GetStatesRequest twoMoments = GetStatesRequest.newBuilder()
                .addGets(get("k").setOptions(ReadOptions.newBuilder().setCommitTs(1)))
                .build();
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.INVALID_REQUEST,
                () -> client.stub().getStates(twoMoments));

        commit(put("large", "\"" + "x".repeat(1_000_000) + "\""));
        GetStatesRequest tooLarge = GetStatesRequest.newBuilder()
                .addAllGets(Collections.nCopies(5, get("large").build()))
                .setOptions(AS_JSON)
                .build();
        assertThat(refused(
                        Status.Code.INVALID_ARGUMENT,
                        ErrorCode.LIMIT_EXCEEDED,
                        () -> client.stub().getStates(tooLarge)))
                .as("no more is read than there is room for")
                .hasMessageContaining("request fewer keys at once");
    }

    @Test
    void scansThatPageShareTheRoomAndGoOnWhereTheyEnded() {
        String value = "\"" + "x".repeat(900_000) + "\"";
        for (String key : List.of("a", "b", "c", "d")) {
            commit(put(key, value));
        }
        GetStatesRequest.Builder request = GetStatesRequest.newBuilder().setOptions(AS_JSON);
        for (int i = 0; i < 6; i++) {
            request.addScans(scan("").setPageSize(10).setList(i % 2 == 0 ? newest() : ListOptions.newBuilder()));
        }

        GetStatesResponse state = client.stub().getStates(request.build());

        assertThat(keys(state.getScans(0))).containsExactly("d");
        assertThat(keys(state.getScans(5))).isEmpty();
        for (int i = 0; i < 6; i++) {
            List<String> all = new ArrayList<>(keys(state.getScans(i)));
            all.addAll(pages(request.getScans(i).toBuilder()
                    .setPageToken(state.getScans(i).getNextPageToken())));
            assertThat(all)
                    .as("scan " + i)
                    .isEqualTo(i % 2 == 0 ? List.of("d", "c", "b", "a") : List.of("a", "b", "c", "d"));
        }
    }

    /** A release that does not know the options answers the whole listing, and does not say this. */
    @Test
    void anAnswerSaysThatTheOptionsWereFollowed() {
        commit(put("k", "1"));
        ListKeysRequest.Builder names =
                ListKeysRequest.newBuilder().setNamespace(namespace).setAgentId(ADA);

        assertThat(client.stub().listKeys(names.build()).hasListApplied()).isFalse();
        assertThat(client.stub().listKeys(names.setList(newest()).build()).getListApplied())
                .isTrue();
        assertThat(client.stub().scanPrefix(scan("").setList(newest()).build()).getListApplied())
                .isTrue();
    }

    @Test
    void whatWasWrittenLastComesFirst() {
        commit(put("a", "1"));
        commit(put("c", "1"), put("b", "1"));
        commit(put("a", "2"), put("x", "1"));
        commit(delete("x"));

        assertThat(pages(scan("").setPageSize(1).setList(newest()))).containsExactly("a", "b", "c");
        assertThat(pages(scan("").setPageSize(1).setList(newest().setLimit(2)))).containsExactly("a", "b");
        assertThat(pages(scan("").setPageSize(2).setList(order(ListOrder.LIST_ORDER_LAST_KEY))))
                .containsExactly("c", "b", "a");
        assertThat(client.stub()
                        .listKeys(ListKeysRequest.newBuilder()
                                .setNamespace(namespace)
                                .setAgentId(ADA)
                                .setList(order(ListOrder.LIST_ORDER_LAST_KEY).setLimit(2))
                                .build())
                        .getKeysList())
                .containsExactly("c", "b");
    }

    @Test
    void valuesMayStayOutButForTheirBeginning() {
        commit(put("k", "{\"text\":\"long\"}"));

        StateEntry entry = client.stub()
                .scanPrefix(scan("").setList(ListOptions.newBuilder().setStartBytes(5))
                        .build())
                .getEntries(0);

        assertThat(entry.getStart().toStringUtf8()).isEqualTo("{\"tex");
        assertThat(entry.getValueBytes()).isEqualTo(15);
        assertThat(entry.hasJson() || entry.hasValue()).isFalse();
    }

    @Test
    void fieldsChooseWhatIsListed() {
        commit(
                put("1", "{\"step\":1,\"by\":\"ada\"}"),
                put("2", "{\"step\":2.0,\"by\":\"bob\"}"),
                put("3", "{\"step\":1e1}"),
                put("4", "[3]"));

        assertThat(where("step", Comparison.COMPARISON_EQUAL, "2")).containsExactly("2");
        assertThat(where("step", Comparison.COMPARISON_NOT_EQUAL, "2")).containsExactly("1", "3");
        assertThat(where("step", Comparison.COMPARISON_LESS, "10")).containsExactly("1", "2");
        assertThat(where("step", Comparison.COMPARISON_LESS_OR_EQUAL, "2")).containsExactly("1", "2");
        assertThat(where("step", Comparison.COMPARISON_GREATER, "2")).containsExactly("3");
        assertThat(where("step", Comparison.COMPARISON_GREATER_OR_EQUAL, "2")).containsExactly("2", "3");
        assertThat(where("by", Comparison.COMPARISON_GREATER, "\"ada\"")).containsExactly("2");
        assertThat(where("by", Comparison.COMPARISON_NOT_EQUAL, "\"ada\"")).containsExactly("2", "3");
        assertThat(where("by", Comparison.COMPARISON_LESS_OR_EQUAL, "5")).isEmpty();
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.INVALID_REQUEST,
                () -> where("by", Comparison.COMPARISON_EQUAL, "ada"));
        ListOptions.Builder tooMany = ListOptions.newBuilder()
                .addAllWhere(Collections.nCopies(17, condition("step", Comparison.COMPARISON_EQUAL, "1")));
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> client.stub().scanPrefix(scan("").setList(tooMany).build()));
    }

    @Test
    void aPageThatPassesOverMuchEndsBeforeItHasFoundAnything() {
        for (int i = 10; i < 40; i++) {
            commit(put("k" + i, "{\"step\":" + i + "}"));
        }
        ScanPrefixRequest.Builder last = scan("").setPageSize(1)
                .setList(ListOptions.newBuilder().addWhere(condition("step", Comparison.COMPARISON_EQUAL, "39")));

        ScanPrefixResponse first = client.stub().scanPrefix(last.build());

        assertThat(first.getEntriesList()).isEmpty();
        assertThat(first.getNextPageToken()).isNotEmpty();
        assertThat(pages(last)).containsExactly("k39");
    }

    private List<String> where(String field, Comparison comparison, String json) {
        return pages(
                scan("").setPageSize(1).setList(ListOptions.newBuilder().addWhere(condition(field, comparison, json))));
    }

    private List<String> followed(String references) {
        GetStatesResponse response = follow(references);
        assertThat(response.getFollowedAll()).isTrue();
        return response.getFollowedList().stream().map(StateEntry::getKey).toList();
    }

    private GetStatesResponse follow(String references) {
        commit(put("head", "{\"keys\":" + references + "}"));
        return client.stub()
                .getStates(GetStatesRequest.newBuilder()
                        .addGets(get("head"))
                        .addGets(get("never"))
                        .setFollow("keys")
                        .setOptions(AS_JSON)
                        .build());
    }

    private static FieldCondition condition(String field, Comparison comparison, String json) {
        return FieldCondition.newBuilder()
                .setField(field)
                .setComparison(comparison)
                .setJson(ByteString.copyFromUtf8(json))
                .build();
    }

    private GetStateRequest.Builder get(String key) {
        return GetStateRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setKey(key);
    }

    private ScanPrefixRequest.Builder scan(String prefix) {
        return ScanPrefixRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setPrefix(prefix);
    }

    private static ListOptions.Builder newest() {
        return order(ListOrder.LIST_ORDER_NEWEST);
    }

    private static ListOptions.Builder order(ListOrder order) {
        return ListOptions.newBuilder().setOrder(order);
    }

    private List<String> pages(ScanPrefixRequest.Builder request) {
        request.setOptions(ReadOptions.newBuilder().setFormat(ValueFormat.VALUE_FORMAT_JSON));
        List<String> keys = new ArrayList<>();
        ScanPrefixResponse page;
        do {
            page = client.stub().scanPrefix(request.build());
            keys.addAll(keys(page));
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        return keys;
    }

    private static List<String> keys(ScanPrefixResponse page) {
        return page.getEntriesList().stream().map(StateEntry::getKey).toList();
    }
}
