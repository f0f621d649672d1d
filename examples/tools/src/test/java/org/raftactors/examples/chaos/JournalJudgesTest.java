package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.DriverManager;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.journal.History;

/** The judges of the journal's workload notice lost, doubled, skipped and changed events. */
class JournalJudgesTest {

  private static final int PLAIN = 50;
  private static final History ONE = History.EMPTY.with(10, 1);
  private static final History TWO = ONE.with(11, 1);
  private static final History THREE = TWO.with(12, 1);

  private final Accounts accounts = new Accounts(100);
  private final ReadModel model = new ReadModel(accounts);

  @Test
  void unansweredAppend_mayTakeEffectLater() {
    accounts.unanswered(begin(10, 1));
    assertThat(accounts.answered(begin(0, 0), History.EMPTY)).isEmpty();
    assertThat(accounts.answered(begin(77, 1), ONE)).isEmpty();
  }

  @Test
  void lostEvent_isAViolation() {
    assertThat(accounts.answered(begin(10, 2), TWO)).isEmpty();
    assertThat(accounts.answered(begin(0, 0), ONE)).isPresent();
  }

  @Test
  void doubledEvent_isAViolation() {
    assertThat(accounts.answered(begin(10, 1), ONE.with(10, 1))).isPresent();
  }

  @Test
  void readModel_acceptsAllEventsInOrder() {
    assertThat(accounts.answered(begin(10, 2), TWO)).isEmpty();
    take(1, 10, ONE);
    assertThat(model.differences()).hasSize(1);
    take(2, 11, TWO);
    assertThat(model.violations()).isEmpty();
    assertThat(model.differences()).isEmpty();
  }

  @Test
  void readModel_noticesRepeatedChangedAndMisplacedEvents() {
    take(1, 10, ONE);
    take(2, 10, ONE);
    take(3, 99, TWO);
    take(3, 12, THREE);
    assertThat(model.violations()).hasSize(3);
  }

  @Test
  void readModel_excusesASkipOnlyAfterADeletion() {
    take(1, 11, TWO);
    assertThat(model.violations()).singleElement().asString().contains("skips");

    accounts.unanswered(accounts.begin(PLAIN, 10, 2, true).orElseThrow());
    ReadModel later = new ReadModel(accounts);
    later.take("1 " + PLAIN + " 3 12 " + THREE.hash() + " 1");
    assertThat(later.violations()).isEmpty();
  }

  @Test
  void database_noticesMissingAndRepeatedRows() throws Exception {
    assertThat(accounts.answered(begin(10, 2), TWO)).isEmpty();
    try (BookingsDatabase database = new BookingsDatabase();
        var connection = DriverManager.getConnection(database.url());
        var statement = connection.createStatement()) {
      statement.execute("INSERT INTO bookings VALUES (50, 2, 1), (50, 2, 2)");
      assertThat(database.doubled()).containsExactly("event 2 of account 50");
      assertThat(database.incomplete(accounts)).containsExactly("account 50");

      statement.execute("UPDATE bookings SET number = member_port");
      assertThat(database.doubled()).isEmpty();
      assertThat(database.incomplete(accounts)).isEmpty();
    }
  }

  private Accounts.Request begin(long token, int count) {
    return accounts.begin(PLAIN, token, count, false).orElseThrow();
  }

  private void take(long offset, long token, History after) {
    model.take("%d %d %d %d %d 1".formatted(offset, PLAIN, after.events(), token, after.hash()));
  }
}
