package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;

/** The order of terms, and the searches of the kit, whose answers the cluster must equal. */
class SearchTest {
  record Booking(String id, String guest, int price, List<String> tags) {}

  private static final RaftView<Booking> BY_GUEST =
      RaftView.of(
          "by-guest", "booking", Booking.class, b -> List.of(Term.of(b.guest(), b.price())));

  private final MachineTestKit<Booking, String, String> kit =
      MachineTestKit.of(
          Codecs.of(Booking.class, String.class, String.class).withKeys(Booking::id, id -> id),
          new Bookings());

  private record Bookings() implements DiskMachine<Booking, String, String> {
    @Override
    public String apply(ApplyContext context, Booking booking, DiskState state) {
      state.of(booking.id()).put("booking", Booking.class, booking);
      state.of(booking.id()).put("count", Integer.class, 1);
      return "";
    }

    @Override
    public String query(String id, DiskState state) {
      return "";
    }
  }

  private static void assertAscending(Stream<?> parts) {
    assertThat(parts.map(part -> Term.of(part, "z").bytes).toList())
        .isSortedAccordingTo(Arrays::compareUnsigned)
        .doesNotHaveDuplicates()
        .noneMatch(bytes -> Arrays.toString(bytes).matches(".*\\b0\\b.*"));
  }

  @Test
  void bound_selectsNothing_ifItIsOfAnotherKind() {
    kit.run(new Booking("b1", "ann", 5, List.of()));
    Search ann = Search.of("ann");

    assertThat(kit.find(BY_GUEST, ann.from(-1).before(6)).rows()).hasSize(1);
    assertThat(List.of(ann.before("3"), ann.before(Instant.EPOCH), Search.all().from(0)))
        .allSatisfy(search -> assertThat(kit.find(BY_GUEST, search).rows()).isEmpty());
  }

  @Test
  void numbers_sortByValue() {
    assertAscending(Stream.of(-1e300, Long.MIN_VALUE, -10, -1.23, -1.2, 0, 1e-9, 1, 10, 1e300));
    Random random = new Random(1);
    assertAscending(
        Stream.generate(() -> BigDecimal.valueOf(random.nextInt(-999, 999), random.nextInt(-3, 5)))
            .limit(2_000)
            .map(BigDecimal::stripTrailingZeros)
            .distinct()
            .sorted());
    assertThat(Term.of(5)).isEqualTo(Term.of(5.0)).isEqualTo(Term.of(new BigDecimal("5.00")));
    assertThat(Term.of(-0.0)).isEqualTo(Term.of(0L));
  }

  @Test
  void instants_sortByTime() {
    Instant zero = Instant.EPOCH;
    assertAscending(
        Stream.of(
            Instant.MIN,
            zero.minusSeconds(1),
            zero.minusNanos(1),
            zero,
            zero.plusNanos(1),
            LocalDate.of(1970, 1, 2),
            Instant.MAX));
  }

  @Test
  void texts_sortByCodePoints() {
    assertAscending(
        Stream.of("", "\0", "\0\0", "\1", "a", "a\0", "ab", "é", "\ud800", "\uffff", "😀"));
  }

  @Test
  void storedForm_neverChanges() {
    assertThat(HexFormat.of().formatHex(Term.of("a", 12, -3, Instant.ofEpochSecond(5)).bytes))
        .isEqualTo(
            "206301"
                + "133830303030303032313201"
                + "11c7cfcfcfcfcfcfceccfe"
                + "1638303030303030313501");
    assertThat(Term.hashOf("abc")).isEqualTo(Term.of("ba7816bf8f01cfea414140de5dae2223"));
  }

  @Test
  void search_selectsByPartsPrefixAndRange() {
    kit.run(new Booking("b1", "ann", 30, List.of()));
    kit.run(new Booking("b2", "ann", -5, List.of()));
    kit.run(new Booking("b3", "anna", 10, List.of()));
    kit.run(new Booking("b0", "ann", 30, List.of()));
    kit.run(new Booking("b4", "bob", 0, List.of()));

    assertThat(keys(Search.all())).containsExactly("b2", "b0", "b1", "b3", "b4");
    assertThat(keys(Search.of("ann").descending())).containsExactly("b1", "b0", "b2");
    assertThat(keys(Search.of("ann", 30))).containsExactly("b0", "b1");
    assertThat(keys(Search.of("ann").from(-5).before(30))).containsExactly("b2");
    assertThat(keys(Search.all().startingWith("ann"))).containsExactly("b2", "b0", "b1", "b3");
    assertThat(keys(Search.all().from("b").before("a"))).isEmpty();

    String token = kit.find(BY_GUEST, Search.all().limit(2)).next().orElseThrow();
    assertThat(keys(Search.all().page(token))).containsExactly("b1", "b3", "b4");
    assertThat(keys(Search.of("bob").page(token))).containsExactly("b4");
    assertThat(kit.find(BY_GUEST, Search.all().limit(5)).next()).isEmpty();
  }

  private List<String> keys(Search search) {
    return kit.find(BY_GUEST, search).rows().stream().map(ViewPage.Found::key).toList();
  }

  @Test
  void row_appearsOnceForEachDistinctTerm() {
    var byTag =
        RaftView.of(
            "tags", "booking", Booking.class, b -> b.tags().stream().map(Term::of).toList());
    var booking = new Booking("b\0\1é", "ann", 1, List.of("x", "y", "x"));
    kit.run(booking);

    var found = new ViewPage.Found<>(booking.id(), "booking", booking);
    assertThat(kit.find(byTag, Search.all()).rows()).containsExactly(found, found);
  }

  @Test
  void badInput_isRefused() {
    kit.run(new Booking("b1", "x".repeat(200_000), 1, List.of()));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> keys(Search.all()))
        .withMessageContaining("524288");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Term.of(new Object[2]))
        .withMessageContaining("null");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Term.of(List.of()))
        .withMessageContaining("must be a String");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Term.of(Double.NaN))
        .withMessageContaining("finite");
    assertThatIllegalArgumentException().isThrownBy(() -> Search.all().limit(0));
    for (String token : List.of("?", "null", "10")) {
      assertThatIllegalArgumentException().isThrownBy(() -> Search.all().page(token));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RaftView.of("a b", "", String.class, text -> List.of()));
  }
}
