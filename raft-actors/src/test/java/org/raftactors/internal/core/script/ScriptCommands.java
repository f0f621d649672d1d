package org.raftactors.internal.core.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MembersAnswer;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.script.ScriptNetwork.Letter;
import org.raftactors.internal.core.script.ScriptNetwork.Link;
import org.raftactors.internal.core.write.HardState;

/**
 * The commands of scripts. {@code R} is a replica such as {@code r1}, several of them, or {@code
 * all}; {@code LINK} is {@code r1->r2} with {@code *} for any replica; positions and entries are
 * {@code index/term}.
 *
 * <pre>
 * settings KEY=VALUE...         before cluster: see ScriptSettings
 * timeouts r1=1000 r2=1500,1200 election time-outs in ms that are drawn next, the last repeats;
 *                               without it r1 draws 1000, r2 1100, r3 1200 ...
 * cluster 3 [learners=1]        starts r1..r3 as voters, r4 as a learner, with empty logs
 * join r4                       starts one more replica, which is no member yet
 * given R KEY=VALUE...          restarts R with a journal of base=2/1 log=1,1,2 (terms above the
 *                               base) term=3 vote=r2 commit=1, all optional; the first entry of
 *                               a term is its no-op, another one such as 3/1 is called e3.1;
 *                               members=3:r1+r2 says that entry 3 is a configuration
 * tick R                        moves the clock to the deadline of R, and ticks R
 * advance 150ms                 moves the clock, ticks everybody who becomes due
 * run 150ms                     the same in steps of 10 ms, and after each delivers everything
 * leap 150ms                    moves the clock, ticks nobody
 * wall-clock -150ms             moves the wall clock alone, as a suspension or an operator does
 * deliver LINK [TYPE] [count=n | nth=n | last]     in the order sent, unless nth or last
 * drop | duplicate              the same way
 * send LINK MESSAGE             puts a message on its way that nobody sent, e.g. from a past life
 * avoid-leading R                  its node is drained
 * sleep-after R 500ms           R may sleep, also after a restart
 * crowded R                     many replicas are awake on the node of R
 * absent R r3 | older R r3      the node of R takes that of r3 for silent; for a release without sleep
 * wake R CAUSE                  its node wakes R, see WakeCause
 * sleep [R] | silence R         says who sleeps; for how many ns a leader's followers count as silent
 * cut LINK... | isolate R | heal   messages sent over a cut link are lost
 * stabilize [R]                 delivers (among R) until nothing is on its way
 * elect R                       ticks R and stabilizes
 * propose R a b*500             proposals in one drain of the mailbox; b is padded to 500 bytes
 * propose-together R a b        the same in one message
 * read R x y                    linearizable reads in one drain
 * read-leased R x               a read under the lease, if R holds one
 * read-at-least R x 2/1         a read with a token
 * lease R                       says whether R holds a lease
 * transfer R [TARGET] as NAME   asks for a transfer of leadership; "for TIME" after the target
 *                               gives it that patience
 * disk R auto|manual|complete   writes finish at once (default), or when the script says so
 * apply R auto|manual|next      the same for the state machine
 * apply R blocked               the state machine cannot apply what comes next
 * apply R begins                the state machine is there, after a restart before it
 * fetch R auto|manual|found|failed|stale   the same for entries that are read back from the journal
 * drain R auto|manual|now       when the core's turn to sequence and write comes
 * snapshot R [keep=n] [retain=i] [followers=i] [cheaper=i]   the state machine's state is saved; the
 *                               log may keep n entries (0), must reach back to the snapshot at i, and
 *                               to i for followers; who needs entries below i is sent the snapshot
 * ship LINK [arrives | delivered | failed]   the sender's newest snapshot arrives; the sender hears
 *                               that it was delivered; both without a word; or that it failed
 * crash R [keep-write] | stop R | pause R | resume R
 * restart R [cold] [without-state] [machine-later]
 * change R INDEX MEMBERS        asks for voters and learners, e.g. r1+r2|r3, knowing the configuration at
 *                               INDEX
 * reshape R 1 2 split|seal|absorb|give-up   from generation 1 to 2, which a proposal names as a@2
 * apply R lacks|resumes         the source of the absorption that comes next is missing; it has come
 * without-seed R                R starts over with an empty log and no members
 * members [R]                   the configurations of the log, of which the last one counts
 * state [R] | log [R] | messages [LINK] | outcomes | durable [R] | staleness [R]
 * quiet COMMAND                 prints nothing;  brief COMMAND  only roles, commits, outcomes
 * violates R COMMAND            expects that R stops by a violated invariant
 * </pre>
 *
 * <p>stabilize, elect and run are brief by themselves; {@code full COMMAND} prints all.
 */
public final class ScriptCommands {

  private static final List<String> BRIEF =
      List.of("stabilize", "elect", "run", "cluster", "given");

  private final Transcript transcript = new Transcript();
  private final ScriptSettings settings = new ScriptSettings();
  private final Map<ReplicaId, ScriptedTimeouts> timeouts = new TreeMap<>();
  private @Nullable ScriptCluster cluster;

  /** Runs one line, and gives what it printed. */
  public List<String> run(String line) {
    List<String> words = new ArrayList<>(Arrays.asList(line.strip().split("\\s+", -1)));
    Transcript.Mode mode =
        BRIEF.contains(words.get(0)) ? Transcript.Mode.BRIEF : Transcript.Mode.FULL;
    switch (words.get(0)) {
      case "quiet" -> mode = Transcript.Mode.OFF;
      case "brief" -> mode = Transcript.Mode.BRIEF;
      default -> {}
    }
    if (List.of("quiet", "brief", "full").contains(words.get(0))) {
      words.remove(0);
    }
    transcript.mode(mode);
    if (words.get(0).equals("violates")) {
      violates(words);
    } else {
      execute(words);
    }
    return transcript.take();
  }

  private void violates(List<String> words) {
    ScriptReplica replica = one(words.get(1));
    try {
      execute(words.subList(2, words.size()));
    } catch (InvariantViolation e) {
      replica.crash();
      transcript.answer(replica.id() + " stopped by an invariant");
      return;
    }
    throw new IllegalStateException("no invariant was violated");
  }

  private void execute(List<String> words) {
    List<String> arguments = words.subList(1, words.size());
    switch (words.get(0)) {
      case "settings" -> settings.set(arguments);
      case "timeouts" -> arguments.forEach(this::timeouts);
      case "cluster" -> cluster(arguments);
      case "join" -> cluster().join(id(arguments.get(0)));
      case "given" -> given(one(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "tick" -> some(arguments.get(0)).forEach(cluster()::tick);
      case "limit-backlog" ->
          one(arguments.get(0)).core().memory().limitBacklog(Long.parseLong(arguments.get(1)));
      case "advance" -> cluster().advance(ScriptSettings.nanos(arguments.get(0)));
      case "run" -> cluster().run(ScriptSettings.nanos(arguments.get(0)));
      case "leap" -> cluster().leap(ScriptSettings.nanos(arguments.get(0)));
      case "wall-clock" -> cluster().stepWallClock(ScriptSettings.nanos(arguments.get(0)));
      case "deliver" -> pick(arguments).forEach(cluster()::deliver);
      case "drop" -> pick(arguments).forEach(cluster().network()::remove);
      case "duplicate" -> pick(arguments).forEach(cluster().network()::duplicate);
      case "send" -> send(arguments);
      case "cut" -> arguments.forEach(this::cut);
      case "avoid-leading" -> one(arguments.get(0)).core().avoidLeading(true);
      case "isolate" -> some(arguments.get(0)).forEach(r -> cluster().isolate(r.id()));
      case "sleep-after" ->
          some(arguments.get(0)).forEach(r -> r.allowSleep(ScriptSettings.nanos(arguments.get(1))));
      case "absent" ->
          some(arguments.get(0)).forEach(r -> r.watch.absent.add(id(arguments.get(1))));
      case "older" -> some(arguments.get(0)).forEach(r -> r.watch.older.add(id(arguments.get(1))));
      case "crowded" -> some(arguments.get(0)).forEach(r -> r.watch.crowded = true);
      case "wake" -> some(arguments.get(0)).forEach(r -> r.wake(arguments.get(1)));
      case "heal" -> cluster().network().heal();
      case "stabilize" -> stabilize(arguments);
      case "elect" -> elect(one(arguments.get(0)));
      default -> executeOnReplica(words.get(0), arguments);
    }
  }

  private void executeOnReplica(String command, List<String> arguments) {
    switch (command) {
      case "propose" ->
          cluster().propose(one(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "propose-together" ->
          cluster().proposeTogether(one(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "read" -> cluster().read(one(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "read-leased" -> cluster().readLeased(one(arguments.get(0)), arguments.get(1));
      case "read-at-least" ->
          cluster()
              .readAtLeast(
                  one(arguments.get(0)), arguments.get(1), EntryText.position(arguments.get(2)));
      case "transfer" -> transfer(arguments);
      case "change" ->
          change(
              one(arguments.get(0)),
              Long.parseLong(arguments.get(1)),
              MembersText.parse(arguments.get(2)));
      case "snapshot" -> {
        ScriptReplica replica = one(arguments.get(0));
        ScriptSnapshots.take(cluster(), replica, arguments.subList(1, arguments.size()));
      }
      case "reshape" -> ScriptFences.reshape(cluster(), one(arguments.get(0)), arguments);
      case "without-seed" -> some(arguments.get(0)).forEach(ScriptFences::withoutSeed);
      case "ship" -> ship(arguments);
      case "disk", "apply", "fetch", "drain" ->
          some(arguments.get(0)).forEach(r -> control(command, r, arguments.get(1)));
      case "crash" ->
          some(arguments.get(0)).forEach(r -> cluster().crash(r, arguments.contains("keep-write")));
      case "stop" -> some(arguments.get(0)).forEach(r -> cluster().stop(r, false));
      case "restart" ->
          some(arguments.get(0))
              .forEach(
                  r ->
                      r.start(
                          arguments.contains("cold"),
                          !arguments.contains("without-state"),
                          arguments.contains("machine-later")));
      case "pause" -> some(arguments.get(0)).forEach(r -> r.paused(true));
      case "resume" -> some(arguments.get(0)).forEach(r -> r.paused(false));
      default -> print(command, arguments);
    }
  }

  private void print(String command, List<String> arguments) {
    boolean ofReplicas = !arguments.isEmpty() && !arguments.get(0).contains("->");
    List<ScriptReplica> replicas = some(ofReplicas ? arguments.get(0) : "all");
    switch (command) {
      case "state" -> replicas.forEach(r -> Describe.state(r).forEach(transcript::answer));
      case "log" -> replicas.forEach(r -> transcript.answer(Describe.log(r)));
      case "members" -> replicas.forEach(r -> transcript.answer(Describe.members(r)));
      case "sleep" -> replicas.forEach(r -> transcript.answer(ScriptWatch.describe(r)));
      case "silence" ->
          replicas.forEach(
              r -> transcript.answer(r.core().vitals().followerSilenceNanos().toString()));
      case "memory" -> replicas.forEach(r -> transcript.answer(Describe.memory(r)));
      case "staleness" -> replicas.forEach(r -> transcript.answer(Describe.staleness(r)));
      case "lease" ->
          replicas.forEach(
              r ->
                  transcript.answer(
                      r.id()
                          + (cluster().lease(r) == null ? " holds no lease" : " holds a lease")));
      case "durable" -> replicas.forEach(r -> transcript.answer(Describe.durable(r)));
      case "messages" ->
          pick(arguments.isEmpty() ? List.of("*->*") : arguments, letter -> true)
              .forEach(letter -> transcript.answer(letter.toString()));
      case "outcomes" -> cluster().checker().outcomes().forEach(transcript::answer);
      default -> throw new IllegalArgumentException("no command is called " + command);
    }
  }

  private void timeouts(String assignment) {
    ReplicaId id = id(assignment.substring(0, assignment.indexOf('=')));
    List<Long> nanos =
        Arrays.stream(assignment.substring(assignment.indexOf('=') + 1).split(",", -1))
            .map(text -> Long.parseLong(text) * ScriptCluster.MILLI)
            .toList();
    timeoutsOf(id).next(nanos);
  }

  private ScriptedTimeouts timeoutsOf(ReplicaId id) {
    return timeouts.computeIfAbsent(
        id, key -> new ScriptedTimeouts((900 + 100 * key.value()) * ScriptCluster.MILLI));
  }

  private void cluster(List<String> arguments) {
    long voters = Long.parseLong(arguments.get(0));
    long learners =
        arguments.size() > 1 ? Long.parseLong(arguments.get(1).substring("learners=".length())) : 0;
    Configuration configuration =
        new Configuration(ids(1, voters), ids(voters + 1, voters + learners));
    ScriptCluster started =
        new ScriptCluster(settings.build(), configuration, transcript, this::timeoutsOf);
    cluster = started;
    started.startAll();
  }

  private static List<ReplicaId> ids(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(ReplicaId::new).toList();
  }

  private void given(ScriptReplica replica, List<String> arguments) {
    LogPosition base = LogPosition.ZERO;
    long[] terms = {};
    long term = -1;
    ReplicaId vote = null;
    long commit = 0;
    Map<Long, String> members = new TreeMap<>();
    for (String argument : arguments) {
      String value = argument.substring(argument.indexOf('=') + 1);
      switch (argument.substring(0, argument.indexOf('='))) {
        case "base" -> base = EntryText.position(value);
        case "log" ->
            terms = Arrays.stream(value.split(",", -1)).mapToLong(Long::parseLong).toArray();
        case "term" -> term = Long.parseLong(value);
        case "vote" -> vote = id(value);
        case "commit" -> commit = Long.parseLong(value);
        case "members" -> {
          int colon = value.indexOf(':');
          members.put(Long.parseLong(value.substring(0, colon)), value.substring(colon + 1));
        }
        default -> throw new IllegalArgumentException("nothing is given by " + argument);
      }
    }
    List<LogEntry> log = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      LogPosition position = new LogPosition(base.index() + 1 + i, terms[i]);
      boolean first = terms[i] != (i == 0 ? base.term() : terms[i - 1]);
      String configuration = members.get(position.index());
      String command = "e" + position.index() + "." + position.term();
      String content = configuration == null ? command : "members=" + configuration;
      log.add(EntryText.entry(position, first ? "no-op" : content));
    }
    long lastTerm = terms.length == 0 ? base.term() : terms[terms.length - 1];
    HardState hard = new HardState(term < 0 ? lastTerm : term, vote);
    cluster().given(replica, base, hard, log, commit);
  }

  private void send(List<String> arguments) {
    Link link = link(arguments.get(0));
    RaftMessage message =
        MessageText.parse(String.join(" ", arguments.subList(1, arguments.size())));
    cluster().network().held().add(new Letter(link.from(), link.to(), message));
  }

  private void cut(String pattern) {
    for (ScriptReplica from : cluster().replicas()) {
      for (ScriptReplica to : cluster().replicas()) {
        if (matches(pattern, from.id(), to.id())) {
          cluster().cut(from.id(), to.id());
        }
      }
    }
  }

  private void stabilize(List<String> arguments) {
    List<ReplicaId> among = new ArrayList<>();
    for (String argument : arguments.isEmpty() ? List.of("all") : arguments) {
      some(argument).forEach(replica -> among.add(replica.id()));
    }
    cluster().stabilize(among::contains);
  }

  private void elect(ScriptReplica replica) {
    cluster().tick(replica);
    cluster().stabilize(any -> true);
  }

  private void transfer(List<String> arguments) {
    boolean named = !arguments.get(1).equals("as");
    ReplicaId target = named ? id(arguments.get(1)) : null;
    long patience = arguments.contains("for") ? ScriptSettings.nanos(arguments.get(3)) : 0;
    cluster()
        .transfer(one(arguments.get(0)), target, patience, arguments.get(arguments.size() - 1));
  }

  private void change(ScriptReplica replica, long expectedIndex, Configuration wanted) {
    replica.step(
        core -> {
          MembersAnswer answer = core.changeMembers(expectedIndex, wanted, cluster().now());
          transcript.answer(replica.id() + " answers " + answer);
        });
  }

  private void ship(List<String> arguments) {
    Link link = link(arguments.get(0));
    ScriptReplica from = cluster().replica(link.from());
    ScriptReplica to = cluster().replica(link.to());
    String how = arguments.size() > 1 ? arguments.get(1) : "";
    switch (how) {
      case "" -> {
        ScriptSnapshots.arrive(cluster(), from, to);
        ScriptSnapshots.sent(cluster(), from, to, true);
      }
      case "arrives" -> ScriptSnapshots.arrive(cluster(), from, to);
      case "delivered" -> ScriptSnapshots.sent(cluster(), from, to, true);
      case "failed" -> ScriptSnapshots.sent(cluster(), from, to, false);
      default -> throw new IllegalArgumentException("a snapshot cannot be shipped " + how);
    }
  }

  private void control(String what, ScriptReplica replica, String how) {
    switch (what + " " + how) {
      case "disk auto" -> {
        replica.disk().automatic(true);
        if (replica.disk().inFlight() != null) {
          replica.finishWrite();
        }
      }
      case "disk manual" -> replica.disk().automatic(false);
      case "disk complete" -> replica.finishWrite();
      case "apply auto" -> {
        replica.machine().automatic(true);
        replica.step(List.of());
      }
      case "apply manual" -> replica.machine().automatic(false);
      case "apply next" -> replica.applyNext();
      case "apply blocked" -> replica.blockMachine();
      case "apply lacks" -> replica.lackSource();
      case "apply resumes" -> replica.resumeMachine();
      case "apply begins" -> replica.machineBegins();
      case "fetch auto" -> {
        replica.automaticFetch(true);
        replica.step(List.of());
      }
      case "fetch manual" -> replica.automaticFetch(false);
      case "fetch found" -> replica.answerFetch(true);
      case "fetch stale" -> replica.answerFetchWithStale();
      case "fetch failed" -> replica.answerFetch(false);
      case "drain auto" -> {
        replica.automaticDrain(true);
        replica.step(List.of());
      }
      case "drain manual" -> replica.automaticDrain(false);
      case "drain now" -> replica.drain();
      default -> throw new IllegalArgumentException("no command is called " + what + " " + how);
    }
  }

  /** Letters that can be acted on: a paused replica takes none, but those on their way stay. */
  private List<Letter> pick(List<String> arguments) {
    return pick(arguments, letter -> !isForPaused(letter));
  }

  private List<Letter> pick(List<String> arguments, Predicate<Letter> among) {
    Predicate<Letter> filter =
        among.and(letter -> matches(arguments.get(0), letter.from(), letter.to()));
    int count = Integer.MAX_VALUE;
    Consumer<String> unknown =
        argument -> {
          throw new IllegalArgumentException("nothing is picked by " + argument);
        };
    int nth = 0;
    boolean last = false;
    for (String argument : arguments.subList(1, arguments.size())) {
      if (argument.startsWith("count=")) {
        count = Integer.parseInt(argument.substring("count=".length()));
      } else if (argument.startsWith("nth=")) {
        nth = Integer.parseInt(argument.substring("nth=".length()));
      } else if (argument.equals("last")) {
        last = true;
      } else if (Character.isUpperCase(argument.charAt(0))) {
        filter = filter.and(l -> l.message().getClass().getSimpleName().equals(argument));
      } else {
        unknown.accept(argument);
      }
    }
    List<Letter> found = cluster().network().matching(filter);
    if (last || nth > 0) {
      int at = last ? found.size() : nth;
      return List.of(found.get(at - 1));
    }
    return found.subList(0, Math.min(count, found.size()));
  }

  private boolean isForPaused(Letter letter) {
    return cluster().replicas().stream()
        .anyMatch(replica -> replica.id().equals(letter.to()) && replica.isPaused());
  }

  private static boolean matches(String pattern, ReplicaId from, ReplicaId to) {
    int arrow = pattern.indexOf("->");
    return matches(pattern.substring(0, arrow), from) && matches(pattern.substring(arrow + 2), to);
  }

  private static boolean matches(String pattern, ReplicaId id) {
    return pattern.equals("*") || Arrays.asList(pattern.split(",", -1)).contains(id.toString());
  }

  private static Link link(String text) {
    int arrow = text.indexOf("->");
    return new Link(id(text.substring(0, arrow)), id(text.substring(arrow + 2)));
  }

  private List<ScriptReplica> some(String text) {
    if (text.equals("all")) {
      return List.copyOf(cluster().replicas());
    }
    return Arrays.stream(text.split(",", -1)).map(this::one).toList();
  }

  private ScriptReplica one(String text) {
    return cluster().replica(id(text));
  }

  private static ReplicaId id(String text) {
    if (!text.matches("r[0-9]+")) {
      throw new IllegalArgumentException("'" + text + "' is no replica");
    }
    return new ReplicaId(Long.parseLong(text.substring(1)));
  }

  private ScriptCluster cluster() {
    ScriptCluster running = cluster;
    if (running == null) {
      throw new IllegalStateException("there is no cluster yet");
    }
    return running;
  }
}
