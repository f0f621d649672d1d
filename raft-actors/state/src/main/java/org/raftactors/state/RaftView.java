package org.raftactors.state;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.Codec;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.state.internal.views.Entries;

/**
 * Lists the rows of all keys under terms, so that {@code RaftClient.find} can search them by a
 * value. Pass it to {@code RaftNode.start} on every node, or make it a bean in Spring. The cluster
 * then indexes the rows of its main application, and follows their changes.
 *
 * <pre>{@code
 * static final RaftView<Booking> UNPAID =
 *     RaftView.of("unpaid", "booking", Booking.class,
 *         b -> b.isPaid() ? List.of() : List.of(Term.of(b.created())));
 * }</pre>
 *
 * <p>The view keeps a copy of the row for each of its terms. One row may take 512 KiB with all its
 * copies, and a view 512 MiB. If the function throws, or a limit is exceeded, the view stops and
 * rejects searches. Writes and other views go on.
 *
 * <p>Each process compares its function with a sample of the view and of the rows before its first
 * search, and with each row that it finds. Nodes go on to compare all rows, about a thousand a
 * second. A process that finds a difference rejects searches, until the view is rebuilt or no row
 * differs any more. The view is rebuilt once no node with the earlier function is left. If a change
 * concerns so few rows that a sample may miss them, give the view a new name.
 *
 * @param name 1 to 64 letters, digits, dots, dashes and underscores
 * @param prefix selects the rows whose names begin with it, in all keys; may be empty
 * @param codec decodes each of these rows
 * @param terms gives the terms of a row, or none to leave it out. It runs on several threads, and
 *     must depend only on the row, so it must not read a clock
 * @param <V> the type of the rows
 */
public record RaftView<V>(
    String name, String prefix, Codec<V> codec, Function<? super V, List<Term>> terms) {

  /**
   * Checks the arguments.
   *
   * @throws IllegalArgumentException if the name or the prefix is malformed
   */
  public RaftView {
    Objects.requireNonNull(codec, "codec");
    Objects.requireNonNull(terms, "terms");
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "name = %s: a view needs 1 to 64 letters, digits, dots, dashes and underscores"
              .formatted(LogText.key(name)));
    } else if (prefix.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          "prefix = " + LogText.key(prefix) + ": must not have half of a surrogate pair");
    }
  }

  /**
   * Declares a view of rows that were written by their class. For another codec, use the
   * constructor.
   *
   * @param name as for the constructor
   * @param prefix selects the rows whose names begin with it
   * @param type the class that {@code Rows.get} takes for each of these rows
   * @param terms gives the terms of a row, or none to leave it out
   * @param <V> the type of the rows
   * @return the view
   */
  public static <V> RaftView<V> of(
      String name, String prefix, Class<V> type, Function<? super V, List<Term>> terms) {
    return new RaftView<>(name, prefix, Codec.of(type), terms);
  }

  /**
   * Runs the function.
   *
   * @param row a decoded row
   * @return its terms in their stored form
   */
  @InternalApi
  public byte[] storedTermsOf(V row) {
    return Entries.join(
        terms.apply(row).stream()
            .distinct()
            .map(term -> Arrays.copyOf(term.bytes, term.bytes.length + 1))
            .sorted(Arrays::compareUnsigned)
            .toArray(byte[][]::new));
  }
}
