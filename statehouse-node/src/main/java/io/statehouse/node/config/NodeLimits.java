package io.statehouse.node.config;

import io.statehouse.statemachine.Limits;
import java.time.Duration;
import java.util.Map;

/**
 * The limits of a node; {@link Setting} describes each field.
 *
 * @param core the limits of a single transaction, never higher than those that every replica enforces
 */
public record NodeLimits(
        Limits core,
        Duration txTimeout,
        Duration txTimeoutMax,
        int stagedTransactionsMax,
        long stagedBytesMax,
        int requestBytesMax,
        int responseBytesMax,
        int callsMax,
        Duration callTimeout,
        Duration callTimeoutMax,
        Duration watchStallMax,
        Duration shutdownGrace,
        Duration shutdownWait,
        long diskReserveBytes,
        long auditFileBytesMax,
        int auditFilesMax) {
    /** Every stored value must fit in a response as JSON text, or it could be written but not read. */
    private static final int RESPONSE_BYTES_LEAST = Limits.DEFAULT.valueBytesMax() + (128 << 10);

    private static final long AUDIT_FILE_BYTES_LEAST = 64 << 10;
    private static final long AUDIT_FILE_BYTES_MOST = 1L << 30;
    private static final int AUDIT_FILES_MOST = 1_000;

    public static final NodeLimits DEFAULT = from(Settings.resolve(Map.of(), Map.of(), null));

    static NodeLimits from(Settings settings) {
        return new NodeLimits(
                coreLimits(settings),
                millis(settings, Setting.TX_TIMEOUT_MS),
                millis(settings, Setting.TX_TIMEOUT_MAX_MS),
                count(settings, Setting.STAGED_TRANSACTIONS_MAX, Integer.MAX_VALUE),
                settings.number(Setting.STAGED_BYTES_MAX, 1, Long.MAX_VALUE),
                count(settings, Setting.REQUEST_BYTES_MAX, Integer.MAX_VALUE),
                Math.max(RESPONSE_BYTES_LEAST, count(settings, Setting.RESPONSE_BYTES_MAX, Integer.MAX_VALUE)),
                count(settings, Setting.CALLS_MAX, Integer.MAX_VALUE),
                millis(settings, Setting.CALL_TIMEOUT_MS),
                millis(settings, Setting.CALL_TIMEOUT_MAX_MS),
                millis(settings, Setting.WATCH_STALL_MAX_MS),
                millis(settings, Setting.SHUTDOWN_GRACE_MS),
                Duration.ofMillis(settings.number(
                        Setting.SHUTDOWN_WAIT_MS, 0, Duration.ofDays(1).toMillis())),
                settings.number(Setting.DISK_RESERVE_BYTES, 1, Long.MAX_VALUE),
                settings.number(Setting.AUDIT_FILE_BYTES_MAX, AUDIT_FILE_BYTES_LEAST, AUDIT_FILE_BYTES_MOST),
                count(settings, Setting.AUDIT_FILES_MAX, AUDIT_FILES_MOST));
    }

    /** A node may only lower the cluster's limits; otherwise apply would reject requests that the node accepted. */
    private static Limits coreLimits(Settings settings) {
        Limits most = Limits.DEFAULT;
        return new Limits(
                count(settings, Setting.ID_BYTES_MAX, most.idBytesMax()),
                count(settings, Setting.KEY_BYTES_MAX, most.keyBytesMax()),
                count(settings, Setting.VALUE_BYTES_MAX, most.valueBytesMax()),
                count(settings, Setting.JSON_DEPTH_MAX, most.jsonDepthMax()),
                count(settings, Setting.TRANSACTION_OPERATIONS_MAX, most.transactionOperationsMax()),
                count(settings, Setting.TRANSACTION_BYTES_MAX, most.transactionBytesMax()),
                most.conditionsMax(),
                most.readSetMax(),
                most.originBytesMax(),
                most.txnIdRetention());
    }

    private static int count(Settings settings, Setting setting, int max) {
        return Math.toIntExact(settings.number(setting, 1, max));
    }

    static Duration millis(Settings settings, Setting setting) {
        return Duration.ofMillis(settings.number(setting, 1, Duration.ofDays(1).toMillis()));
    }
}
