/** The dashboard's view of the cluster's members. */
import { signal } from "./signal.js";

/** The latest ListMembersResponse; it provides links to other members when this node stops responding. */
export const membership = signal(/** @type {{ members: any[], nodeId: string }} */ ({ members: [], nodeId: "" }));

/**
 * Whether a member responds but runs a release that cannot report its status.
 *
 * @param {any} member a MemberReport
 */
export const isOlderRelease = member => !member.status && /\bUNIMPLEMENTED\b/.test(member.problem);

/** @param {any} member a MemberReport */
export const isHealthy = member => !member.problem || isOlderRelease(member);

/**
 * Returns the leader's id from its own report, or from another member's if the leader runs an older release.
 *
 * @param {any[]} all MemberReport messages
 * @returns {string} empty if no leader is known
 */
export function leaderOf(all) {
    const leader = all.find(member => member.status?.role === "MEMBER_ROLE_LEADER");
    return leader?.nodeId ?? all.find(member => member.status?.leaderId)?.status.leaderId ?? "";
}
