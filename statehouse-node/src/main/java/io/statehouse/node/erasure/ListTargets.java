package io.statehouse.node.erasure;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.timeline.ListItem;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adapts the targets that name a key to lists, whose key holds only a counter while the data is in the keys of the items. */
final class ListTargets {
    private static final int PAGE_KEYS = 100;

    private final StateView view;
    private final String namespace;
    private final List<TimelineId> timelines;
    private final int featureLevel;

    ListTargets(PastViews past, String namespace) {
        this.view = past.present();
        this.namespace = namespace;
        this.timelines = Stream.concat(
                        Stream.of(TimelineId.MAIN),
                        past.machine().timelines(namespace).stream().map(LiveTimeline::timeline))
                .toList();
        this.featureLevel = past.machine().featureLevel();
    }

    /** Returns the target that erases all data of one of the requested ones, or throws if there is none. */
    ErasureTarget widen(ErasureTarget target, List<RequestedTarget> requested) {
        if (target.kind() == ErasureTarget.Kind.PAST && isList(target)) {
            throw refusal(
                    "the key is a list, whose items are separate keys; erase the whole list, or the past of an item");
        }
        if (target.kind() != ErasureTarget.Kind.KEY) {
            return target;
        }
        if (featureLevel < FeatureLevel.EXACT_ERASURE) {
            if (isList(target) && !coversItems(requested, keyOn(TimelineId.MAIN, target))) {
                throw refusal("the key is a list, and erasing its items with it requires feature level "
                        + FeatureLevel.EXACT_ERASURE + "; finish the upgrade, or erase by prefix");
            }
            return target;
        }
        // Any other key may have been a list on a deleted timeline, or may become one before the erasure begins.
        boolean hasLookalikes = firstItem(keyOn(TimelineId.MAIN, target)) != null && !isList(target);
        return hasLookalikes ? target : ErasureTarget.list(target.agent(), target.name());
    }

    private static boolean coversItems(List<RequestedTarget> requested, Key list) {
        Key allItems = list.agent().key(KeyOperation.Append.itemPrefix(list.name()));
        return requested.stream()
                .anyMatch(other -> other instanceof RequestedTarget.Keys keys
                        && !keys.target().isOneKey()
                        && keys.target().covers(allItems, 1));
    }

    private boolean isList(ErasureTarget target) {
        return timelines.stream().map(timeline -> keyOn(timeline, target)).anyMatch(this::isList);
    }

    private boolean isList(Key key) {
        StoredEntry current = view.find(key);
        if (current != null
                && ListItem.isCounter(current)
                && view.find(new ListItem(key, current.version()).key()) != null) {
            return true;
        }
        ListItem item = firstItem(key);
        return item != null && (current == null || isNumber(current) || mayBeAppended(item));
    }

    /** An imported list has a counter that is not its version. */
    private static boolean isNumber(StoredEntry entry) {
        return entry.value() != null
                && !entry.value().isInParts()
                && entry.value().length() < KeyOperation.Append.ITEM_NAME_BYTES
                && entry.value().toString().chars().allMatch(Character::isDigit);
    }

    /** The version of the list's key that would have made the item may have lost its value to retention or an erasure. */
    private boolean mayBeAppended(ListItem item) {
        try {
            StoredEntry counter = view.findVersion(item.list(), item.number());
            return counter != null && (counter.isTombstone() || ListItem.isCounter(counter));
        } catch (CompactedException e) {
            return true;
        }
    }

    /** Returns the first live key that is named like an item of a list. */
    private @Nullable ListItem firstItem(Key list) {
        String prefix = KeyOperation.Append.itemPrefix(list.name());
        String after = null;
        do {
            ListPage<String> page = view.keys(list.agent(), new PageRequest(prefix, after, PAGE_KEYS, Long.MAX_VALUE));
            ListItem first = page.items().stream()
                    .map(name -> ListItem.parse(list.agent().key(name)))
                    .filter(Objects::nonNull)
                    .filter(item -> item.list().equals(list))
                    .findFirst()
                    .orElse(null);
            if (first != null) {
                return first;
            }
            after = page.next();
        } while (after != null);
        return null;
    }

    private Key keyOn(TimelineId timeline, ErasureTarget target) {
        return new Agent(timeline, namespace, target.agent()).key(target.name());
    }

    private static ServiceException refusal(String message) {
        return new ServiceException(ErrorKind.RULE_BROKEN, message, Map.of());
    }
}
