package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.workload.BankChecker;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * W4: transfers between accounts, conditional on the versions read, and snapshots of all accounts. The total is
 * constant.
 */
public final class BankLoad extends Workload {
    /** The agent that owns the account keys. */
    static final Agent BANK = Words.agent("bank");

    private static final Request.Scan ACCOUNTS_NOW = new Request.Scan(BANK, "", RequestedPoint.LATEST);
    private static final int ACCOUNTS = 8;
    private static final long OPENING_BALANCE = 100;
    private static final long AMOUNT_MAX = 10;
    private static final int LOOK_PERCENT = 20;

    public BankLoad() {
        super(Load.BANK, "bank", 2);
    }

    @Override
    public Map<String, String> settings() {
        return Map.of(
                BankChecker.ACCOUNTS, Integer.toString(ACCOUNTS),
                BankChecker.TOTAL, Long.toString(ACCOUNTS * OPENING_BALANCE));
    }

    @Override
    void prepare(Desk desk) {
        List<KeyOperation> openings = new ArrayList<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            openings.add(Words.put(BANK.key("account-" + account), OPENING_BALANCE));
        }
        var answer = desk.commit(openings);
        if (!(answer instanceof Response.Committed)) {
            throw new IllegalStateException("the accounts could not be opened: " + answer);
        }
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            Response seen = desk.anyClient().ask(ACCOUNTS_NOW);
            if (seen instanceof Response.Scanned accounts && accounts.rows().size() > 1 && !desk.chance(LOOK_PERCENT)) {
                transfer(accounts.rows(), desk);
            }
        };
    }

    private static void transfer(List<Response.Row> rows, Desk desk) {
        int from = desk.random().nextInt(rows.size());
        int to = (from + 1 + desk.random().nextInt(rows.size() - 1)) % rows.size();
        Response.Row source = rows.get(from);
        Response.Row target = rows.get(to);
        long amount = Math.min(balance(source), 1 + desk.random().nextLong(AMOUNT_MAX));
        var _ = desk.commit(
                List.of(
                        Words.put(key(source), balance(source) - amount),
                        Words.put(key(target), balance(target) + amount)),
                new CommitCondition.VersionEquals(key(source), source.version()),
                new CommitCondition.VersionEquals(key(target), target.version()));
    }

    private static Key key(Response.Row row) {
        return BANK.key(row.name());
    }

    private static long balance(Response.Row row) {
        return Long.parseLong(row.value().toString());
    }

    @Override
    public List<Request.Question> lastQuestions() {
        return List.of(ACCOUNTS_NOW);
    }
}
