package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.raftactors.ProposalResult;
import org.raftactors.examples.embedding.DiskBank.Booking;
import org.raftactors.examples.embedding.DiskBank.Statement;

/**
 * Compares the rows of a {@link DiskBank} with the answers that its clients got. An acknowledged
 * booking is stored once, and a rejected booking is not stored. A booking with an unknown outcome
 * is stored at most once, and stays as soon as an audit has seen it.
 */
final class BankAudit {

  private final Map<Long, Booking> bookings = new TreeMap<>();
  private final Set<Long> required = new HashSet<>();
  private final Set<Long> forbidden = new HashSet<>();

  synchronized Booking booking(String account, String payer, int receiptBytes) {
    long id = bookings.size();
    bookings.put(id, new Booking(id, account, payer, 1 + id % 97, receiptBytes));
    return bookings.get(id);
  }

  Booking booking(String account) {
    return booking(account, account, 0);
  }

  /** Notes the outcome of the only request that can apply these bookings. */
  <R> CompletionStage<ProposalResult<R>> note(
      CompletionStage<ProposalResult<R>> request, Booking... sent) {
    return request.thenApply(
        outcome -> {
          for (Booking each : sent) {
            if (outcome instanceof ProposalResult.Committed) {
              require(each);
            } else if (outcome instanceof ProposalResult.Rejected) {
              forbid(each);
            }
          }
          return outcome;
        });
  }

  synchronized void require(Booking booking) {
    required.add(booking.id());
  }

  /** Also takes an acknowledgement back, as the restore of an earlier backup does. */
  synchronized void forbid(Booking booking) {
    required.remove(booking.id());
    forbidden.add(booking.id());
  }

  /** Returns the bookings that are known to be stored. */
  synchronized List<Booking> stored() {
    return bookings.values().stream().filter(each -> required.contains(each.id())).toList();
  }

  /** Checks every account. No request may be on its way. */
  synchronized void check(String step, Function<String, Statement> statements) {
    for (String account : bookings.values().stream().map(Booking::account).distinct().toList()) {
      List<Long> own =
          bookings.values().stream()
              .filter(each -> each.account().equals(account))
              .map(Booking::id)
              .toList();
      Statement statement = statements.apply(account);
      List<Long> found = statement.bookings();
      assertThat(found).as("%s: the lines of %s", step, account).doesNotHaveDuplicates();
      assertThat(own.stream().filter(id -> required.contains(id) && !found.contains(id)))
          .as("%s: the lost bookings of %s", step, account)
          .isEmpty();
      assertThat(found.stream().filter(id -> forbidden.contains(id) || !own.contains(id)))
          .as("%s: the rejected or foreign bookings of %s", step, account)
          .isEmpty();
      assertThat(statement.balance())
          .as("%s: the balance of %s", step, account)
          .isEqualTo(found.stream().map(bookings::get).mapToLong(Booking::amount).sum());
      required.addAll(found);
    }
  }
}
