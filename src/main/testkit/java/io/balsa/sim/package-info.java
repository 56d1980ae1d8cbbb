/**
 * A deterministic simulator of the shipped engine. Whole members ({@link io.balsa.engine}, {@code
 * raft}, {@code mvcc}, {@code storage} and the peer codec, not models of them) run in one thread
 * over a simulated network, simulated disks and clocks, in one order that follows from a seed. A
 * seed gives the same run, event for event, on every JVM; its digest proves it.
 *
 * <p>First faults happen as a plan drawn from the seed says ({@link io.balsa.sim.Fault}): messages
 * are lost, late, out of order, doubled, or reach a later incarnation; members are cut off, one
 * way, in halves or but for a bridge; processes are killed, frozen for seconds, and lose power at
 * any call of the file system, so that of what was not synced each sector survives or does not;
 * syncs and reads fail, and failed syncs drop their pages; disks are slow, stall, fill up and rot;
 * clocks run at other rates, wall clocks jump; leaders hand over, members come and go, damaged ones
 * are replaced. Meanwhile clients read, also the past, write, compare and set, delete, write once,
 * compact, watch, hold leases, and take hashes and backups. Members differ in their memory budget,
 * their cache of values (from none to ample) and the effort of a step in applying entries ({@link
 * io.balsa.sim.Resources}). In half of the runs a client fills the index, and in a quarter the hash
 * of one member's state is changed behind its back. In a third, members have leader priorities.
 * Every fourth seed adds a machine, with commands, queries, timers and an upgrade ({@link
 * io.balsa.sim.SimMachine}). Then the faults stop, and all must be well again in bounded time.
 *
 * <h2>What is judged</h2>
 *
 * <table border="1">
 * <caption>Guarantees, and who holds them</caption>
 * <tr><th>guarantee</th><th>judge, after every event</th><th>other tests</th></tr>
 * <tr><td>one leader a term; logs match; a leader has all that is committed</td>
 * <td>{@link io.balsa.sim.Elections}</td>
 * <td>{@code raft.explore.ExplorerTest}, {@code raft.paper}</td></tr>
 * <tr><td>all members find the same entries committed, and have the same state and configuration
 * at each index</td><td>{@link io.balsa.sim.Oracle}</td><td>{@code cluster.chaos.ChaosTest}</td></tr>
 * <tr><td>what a disk said to be stored is there after each start</td>
 * <td>{@link io.balsa.sim.Promises}</td>
 * <td>{@code storage.CrashTest}, {@code cluster.disks.DurabilityOrderTest}</td></tr>
 * <tr><td>no acknowledged write is lost, none takes effect twice, none that was refused takes
 * effect at all</td><td>{@link io.balsa.sim.KeyClient}, {@link io.balsa.sim.Oracle}</td>
 * <td>{@code cluster.chaos.ChaosTest}, {@code cluster.chaos.ZoneinfoLoadTest}</td></tr>
 * <tr><td>reads and writes are linearizable, over all keys by revision, and once more for each key
 * by a search for an order</td>
 * <td>{@link io.balsa.sim.KeyClient}, {@link io.balsa.history.Linearizability}</td>
 * <td>{@code cluster.chaos.ChaosTest}</td></tr>
 * <tr><td>a write with a name is applied once, and answered the same each time</td>
 * <td>{@link io.balsa.sim.KeyClient}</td><td>{@code cluster.clients.SessionCounterTest}</td></tr>
 * <tr><td>a machine's outcome is that of a run on the committed state, and takes effect once; each timer
 * fires once and not early; queries are linearizable; no code below the active version runs</td>
 * <td>{@link io.balsa.sim.MachineOracle}, {@link io.balsa.sim.MachineClient}</td>
 * <td>{@code engine.MachineCommandsTest}</td></tr>
 * <tr><td>hashes and backups of each member hold the state at their revision, with all values</td>
 * <td>{@link io.balsa.sim.CopyClient}</td><td>{@code engine.replica.ReplicaMaintenanceTest}</td></tr>
 * <tr><td>a watch is told every change once and in order, whatever member it goes on at</td>
 * <td>{@link io.balsa.sim.WatchClient}</td><td>{@code cluster.chaos.ChaosTest}</td></tr>
 * <tr><td>a lease does not end early, but for the rate of the fastest clock</td>
 * <td>{@link io.balsa.sim.Oracle}</td><td>{@code cluster.locks.LockTest}</td></tr>
 * <tr><td>a leader lets no lease live for more than one time to live too long, however often members
 * were killed and leaders changed, but for one grace after an outage</td>
 * <td>{@link io.balsa.sim.Deadlines}</td><td>{@code cluster.locks.RestartedLeaseTest}</td></tr>
 * <tr><td>a member stops by itself, or takes its disk for damaged, only if its disk was at
 * fault</td><td>{@link io.balsa.sim.SimMember}</td><td>{@code engine.RotTest}</td></tr>
 * <tr><td>index, values, answers, watches and proposals keep within their shares of the budget, but
 * for one step or request</td><td>{@link io.balsa.sim.Budgets}</td><td></td></tr>
 * <tr><td>a member that diverges stops serving, and every voter names it, within 10 s in which all
 * voters work; it does not serve again with that state once it has read so in its log; no other
 * member is named; if it and the voters that wait for a snapshot are a majority, an operator
 * replaces it</td><td>{@link io.balsa.sim.Divergence}</td>
 * <td>{@code engine.DivergedLeaderTest}</td></tr>
 * <tr><td>when faults stop, leadership settles on a voter of the highest priority and stays</td>
 * <td>{@link io.balsa.sim.Preference}</td>
 * <td>{@code engine.LeaderPriorityTest}, {@code cluster.membership.FavouriteLeaderTest}</td></tr>
 * <tr><td>when faults stop: one leader, equal members that answer, watches that have all</td>
 * <td>{@link io.balsa.sim.Simulation}, {@link io.balsa.sim.Probe}</td>
 * <td>{@code cluster.chaos.ChaosTest}</td></tr>
 * </table>
 *
 * <p>That it finds what it looks for is shown by {@link io.balsa.sim.Flaw}s, mistakes that other
 * systems have made, each found within a budget of seeds ({@link io.balsa.sim.FlawTest}). Two that
 * were tried it did not find in 1,900 seeds each: a leader that commits entries of older terms by
 * counting (Raft paper figure 8), which {@code raft.explore.ExplorerTest} finds, and answers of
 * earlier terms that count ({@code raft.paper.TermTest}).
 *
 * <h2>How to run it</h2>
 *
 * <p>Every build runs some seeds from {@code -Dseed} on; {@code .ci/run} runs fixed ones too. A
 * change of the engine or the simulator changes what a seed does, so a seed is no regression test:
 * give each defect that it finds a test of its own.
 *
 * <p>{@code src/test/run --long simulation} tries fresh seeds on all processors for an hour, {@code
 * -Dsim.minutes=M} for another time, {@code -Dsim.seed=N} repeats one. A failure prints its seed
 * and the few faults that suffice for it. {@code src/test/run flaws} looks for all flaws, also
 * those that lie deep. Read {@link io.balsa.sim.Simulation} first.
 *
 * <p>Among the tests, {@code ClientWorld} runs the shipped Java client against such a cluster, with
 * faults of its own: {@code src/test/run --long client-simulation}. {@code ClientCluster} gives a
 * single test that client and a cluster in virtual time.
 *
 * <p>The worlds and their tests share this package, because they use the simulator's
 * package-private classes. Among the tests, {@code sim.cases} chooses seeds and combinations, and
 * {@code sim.flaws} has the bugs that are planted in the client.
 *
 * <p>{@code MembershipWorld} has hosts that start empty, and lose or copy their disks: {@code
 * src/test/run --long membership-simulation}. {@code MembershipSimulationTest} lets them found and
 * join, and wipes, reverts, clones, moves, upgrades and restores them. A run that meets a limit of
 * {@code docs/membership.md} is counted under that limit's name. {@code ManagedSimulationTest} does
 * the same without an operator, and plays named scenarios of foundings, deployments, failures and
 * damage. No write may take more than 0.2 s of simulated time in a graceful deployment. Each
 * instance there runs an application, which {@code Observations} judges. {@code Conditions} knows
 * which members really work; by that, {@code VoteMoves} judges the votes and {@code Statuses} the
 * tolerated failures and the warnings.
 *
 * <p>{@code GoodputTest} puts an open loop on each queue, at a half, twice and ten times its
 * capacity, with round trips of 1 to 300 ms. {@code .ci/run} tries the tenfold load only at 300 ms,
 * and the suite {@code goodput} at any distance. Goodput must stay above 80% of capacity, with no
 * unknown outcome and no starved client, and a burst must cost in proportion to its size.
 *
 * <p>The test kit, {@link io.balsa.machine.testkit}, runs an application's machine here through
 * {@link io.balsa.sim.Trial}. This package is published with it.
 *
 * <p>Not simulated: the verticles, sockets, and the wire formats of the client APIs; a member that
 * joins with too little memory for the keys; a snapshot sent by a member that has diverged and does
 * not know it yet; the removal of a machine; a turn of the replica between two reads of one query.
 *
 * <h2>Managed clusters and jobs</h2>
 *
 * <p>Managed hosts run the shipped life cycle and an embedded client, under the checks of
 * linearizability, watches, locks and jobs. Their faults include full, hung and slow disks, pauses,
 * shared nodes, partial seeds and wrong addresses; a run fails if the cluster had time to protect
 * its majority and did not. Other runs have one disaster after another, a person who makes
 * mistakes, and one who follows each line of advice to the letter. {@code GeneratedDisastersTest}
 * combines the states of disks and backups, and judges the advice by their true contents.
 *
 * <p>The jobs of {@code client-simulation} have fixed periods or calendars, with and without
 * limits, on instances whose clocks are up to 59 s apart. The instances crash in mid-run, pause and
 * roll out, and outages span periods. {@code JobOracle} reads the committed history and what the
 * work saw: each period must be done by work that completed, or counted as missed once, and never
 * both. It also checks {@code lastDoneMillis}, the attempts and the timeout. The histories before
 * and after a restore are judged separately. Clients of earlier releases, changes of the options
 * and an operator's changes of the key {@code done} are not simulated.
 *
 * <p>The tests of planted flaws try seeds from {@code firstSeed} on, and print the one that finds
 * the flaw. A change to the engine or the simulator can move that seed; if such a test becomes
 * slow, copy the printed seed into {@code firstSeed}.
 */
package io.balsa.sim;
