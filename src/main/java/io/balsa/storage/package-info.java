/**
 * The durable state of one member: its identity, its log, its snapshots and the values of its
 * state, in one directory that one process at a time may use.
 *
 * <pre>
 * data-dir/lock                          held while the member runs
 * data-dir/advertised                    the peer URLs of the last start's settings
 * data-dir/declined                      ids that an empty directory must never take
 * data-dir/member/identity               whose directory this is
 * data-dir/member/peers                  its own runs, and the directories and runs of its peers
 * data-dir/member/disqualified           why it must never start again
 * data-dir/member/wal/SEQUENCE.wal       the log: {@link io.balsa.storage.wal}
 * data-dir/member/snap/TERM-INDEX.snap   the states: {@link io.balsa.storage.snapshot}
 * data-dir/member/snap/NAME.snap.copy    stands for the older state while no entry comes
 * data-dir/member/values/NUMBER.values   the values: {@link io.balsa.storage.values}
 * data-dir/member.replaced               what {@link io.balsa.storage.DataDir#replaceBy} replaced
 * </pre>
 *
 * <p>The caller, in this order: takes the directory ({@link io.balsa.storage.DataDir#open}), opens
 * the store with the member's identity ({@link io.balsa.storage.MemberStore#open}), starts from
 * what was {@link io.balsa.storage.MemberStore#recovered}, reads what that leaves out of a long
 * log, and then appends the batches that raft hands out. A snapshot is written whole before a batch
 * may install it or {@link io.balsa.storage.MemberStore#release} may refer to it. After a {@link
 * io.balsa.storage.file.StorageException} from an append the member acknowledges nothing more and
 * stops; after a {@link io.balsa.storage.file.DiskFullException} it waits and tries again.
 *
 * <p><b>The lock</b> is taken again if it lapses: {@link io.balsa.storage.file.DirectoryLock}. If
 * another process has used the lapse, every later write fails.
 *
 * <p><b>A full disk</b> keeps a reserve for what frees space: {@link io.balsa.storage.DiskReserve}.
 * A put with etcd's option {@code ignore_value} writes the key's value to disk again, so a follower
 * that lacks the space for it stops applying entries until its disk is enlarged.
 *
 * <p><b>Damage.</b> Everything that is read back is checked, and everything but the values is read
 * back at a start, parts of a snapshot also when they are sent to a peer. Values are checked each
 * time they are read. Nothing durable is left out without a word, and no member votes with a hole
 * in what it promised.
 *
 * <table>
 * <caption>What is detected, and what becomes of it</caption>
 * <tr><th>where</th><th>what happens</th></tr>
 * <tr><td>the end of the log, not known to be forced</td><td>a torn write: cut off and reported
 * ({@link io.balsa.storage.Recovered.Report#tornTail})</td></tr>
 * <tr><td>a segment whose entries all are in the newest snapshot</td><td>left out and reported;
 * deleted with the next release</td></tr>
 * <tr><td>the newest snapshot, with an older one there and the log since</td><td>set aside under
 * {@code .broken}; the member starts from the older one</td></tr>
 * <tr><td>the newest snapshot, found while it is sent to a peer</td><td>sent to nobody any more, and
 * taken anew</td></tr>
 * <tr><td>an older snapshot, unused bytes of segments</td><td>not read, does no harm</td></tr>
 * <tr><td>any other place of the log; a snapshot without another to fall back to; the identity
 * file</td><td>a {@link io.balsa.storage.file.DamagedException} names file and byte, nothing is
 * changed, and the member does not start: it is removed and joins anew as a learner, which fetches
 * everything from the others</td></tr>
 * </table>
 *
 * <p><b>What is left.</b> The last batch before a loss of power has nothing behind it that vouches
 * for it (see {@link io.balsa.storage.wal}). If it rots in the seconds before it is vouched for on
 * the disk, and the power goes, the member forgets an append that it acknowledged or a vote that it
 * gave. A leader that still remembers the acknowledgement disqualifies the member at its first
 * heartbeat. Only if at that very time another member that has the entry is gone as well can it be
 * lost: two faults at once where three members stand one.
 *
 * <p><b>Versions.</b> Each format says in which version it is written: a segment in its head, a
 * snapshot in its first bytes and so does the state in it, the identity file in its first line, a
 * note too unless it is version 1. Whoever changes a format raises its version, leaves that place
 * as it is, and keeps reading the versions before. A later version than this release reads is
 * refused without touching it, and is no damage.
 *
 * <p>Start with {@link io.balsa.storage.MemberStore}.
 */
package io.balsa.storage;
