package org.raftactors.internal.commands.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * What a partition stores about a key whose command has run for too long. The same record asks for
 * a change in a {@link Packet.Kind#SUSPEND}. A change names the suspension by its id, so a late
 * copy cannot end a later suspension. Replicas must decide alike, so the rules can never change.
 *
 * <p>It is stored and sent as a {@link Letter} from the key to the empty key. The letter's four
 * numbers are the id, the end of the stage, the repetitions times 256 plus the stage, and the
 * granted time. Its body is the name of the command's class.
 *
 * @param untilMillis the log time at which the stage ends by itself
 * @param repetitions how often the key was suspended again before its record had expired
 * @param grantedMillis the time that an operator has granted to each command of the key, or 0
 */
public record Suspension(
    String key,
    String command,
    long id,
    Stage stage,
    long untilMillis,
    long repetitions,
    long grantedMillis) {

  /** The ordinal is part of the format. */
  public enum Stage {
    /** The command may still hold a thread, so only an operator resumes the key. */
    HANGING,
    /** The command has ended, so the key is resumed after a while. */
    RETURNED,
    /** The key's commands run again. */
    RESUMED,
    /** Only asks to leave a stage whose time is over. */
    EXPIRED
  }

  /**
   * The suspensions of a partition.
   *
   * @param keys the number of keys whose commands are rejected
   * @param examples up to {@link #MOST_NAMED} of these keys
   * @param next the record whose stage ends first; null if there are no records
   */
  public record Summary(long keys, List<Suspension> examples, @Nullable Suspension next) {
    public static final Summary NONE = new Summary(0, List.of(), null);

    public long nextMillis() {
      return next == null ? Long.MAX_VALUE : next.untilMillis;
    }
  }

  public static final int MOST_NAMED = 16;

  /** A longer key does not fit into a packet, and is never suspended. */
  public static final int LONGEST_KEY = Letter.MAX_WEIGHT / 2;

  /** The time for which a resumed key keeps its repetitions and its granted time. */
  public static final Duration REMEMBERED = Duration.ofHours(1);

  private static final long FIRST_MILLIS = 60_000;
  private static final int MOST_DOUBLINGS = 6;

  public boolean rejectsCommands() {
    return stage != Stage.RESUMED;
  }

  /** Returns the body of an entry that moves this suspension to a stage. */
  public Body request(Stage wanted, long grantMillis) {
    Letter change = new Suspension(key, command, id, wanted, 0, 0, grantMillis).asLetter();
    return new Body(List.of(), false, new Packet(Packet.Kind.SUSPEND, List.of(change)));
  }

  /** Returns what this request makes of the key's record, or null if the key has none then. */
  public @Nullable Suspension applyTo(@Nullable Suspension old, long now) {
    if (stage == Stage.HANGING) {
      return with(stage, Long.MAX_VALUE, old == null ? 0 : old.repetitions + 1);
    } else if (old == null || old.id != id || (stage == Stage.EXPIRED && now < old.untilMillis)) {
      return old;
    } else if (stage == Stage.RETURNED) {
      long until = now + (FIRST_MILLIS << Math.min(old.repetitions, MOST_DOUBLINGS));
      return old.stage == Stage.HANGING ? with(stage, until, old.repetitions) : old;
    }
    return stage == Stage.EXPIRED && old.stage == Stage.RESUMED
        ? null
        : with(Stage.RESUMED, now + REMEMBERED.toMillis(), old.repetitions);
  }

  private Suspension with(Stage next, long until, long repeated) {
    return new Suspension(key, command, id, next, until, repeated, grantedMillis);
  }

  @SuppressWarnings("EnumOrdinal")
  public Letter asLetter() {
    long state = repetitions * 256 + stage.ordinal();
    return new Letter(key, "", id, untilMillis, state, grantedMillis, command.getBytes(UTF_8));
  }

  public static Suspension of(Letter row) {
    String command = new String(row.body(), UTF_8);
    Stage stage = Stage.values()[(int) (row.previous() % 256)];
    return new Suspension(
        row.from(), command, row.number(), stage, row.sentAt(), row.previous() / 256, row.hash());
  }
}
