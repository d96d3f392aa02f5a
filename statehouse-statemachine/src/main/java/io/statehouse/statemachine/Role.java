package io.statehouse.statemachine;

/** A level of access. Each role includes the roles declared before it, except that an approver is not a writer. */
public enum Role {
    /** May read state and history, and watch changes. */
    READER,
    /** May change state. */
    WRITER,
    /** May decide approvals, settle unknown outcomes and add scores. */
    APPROVER,
    /** May operate the store: retention, verification, backups and leadership. */
    OPERATOR,
    /** May manage access and cluster membership. */
    ADMIN;

    /** Returns whether this role has all permissions of the requested one. */
    public boolean includes(Role requested) {
        return compareTo(requested) >= 0 && !(this == APPROVER && requested == WRITER);
    }
}
