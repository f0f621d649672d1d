package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The default codecs, and their exchange of bytes with the codecs that release 0.5.0 taught. */
class DefaultCodecsTest {

  sealed interface Command {}

  sealed interface Closing extends Command {}

  @JsonTypeName("deposit")
  record Deposit(String account, int cents) implements Command {}

  record Close() implements Closing {}

  record Note(String text) implements Closing {}

  enum Signal implements Command {
    STOP
  }

  record Plan(List<Command> steps, Optional<Closing> last, Note note, Signal signal) {}

  interface Released {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
      @JsonSubTypes.Type(value = Pay.class, name = "deposit"),
      @JsonSubTypes.Type(value = Remark.class, name = "Note")
    })
    sealed interface Listed {}

    sealed interface Inner extends Listed {}

    record Pay(String account, int cents) implements Inner {}

    record Remark(String text) implements Listed {}

    record Forgotten() implements Inner {}
  }

  interface Unsealed {
    record Note(String text) {}
  }

  sealed interface Twins {
    record Ship() implements Twins {}

    @JsonTypeName("Ship")
    record Scrap() implements Twins {}
  }

  record HoldsTwins(Map<String, List<Twins>> all) {}

  record Account(long cents, @Nullable String email, Optional<String> note) {}

  record Renamed(long cents, String mail) {
    public String getEmail() {
      return mail;
    }
  }

  record Card(boolean blocked, long balance) {
    public boolean isBlocked() {
      return blocked || balance < 0;
    }

    @JsonIgnore
    public long getBalance() {
      return 0;
    }
  }

  record Getters(boolean isOpen, List<String> items, String payee, @JsonIgnore int cache) {
    public boolean isEmpty() {
      return items.isEmpty();
    }

    public List<String> getFirst() {
      return items.subList(0, 1);
    }

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public int getCount() {
      return items.size();
    }

    @JsonProperty("to")
    public String getPayee() {
      return payee;
    }
  }

  private static <T> T read(Codec<T> codec, byte[] bytes) {
    return codec.decode(bytes, 0, bytes.length);
  }

  private static <T> T copy(Class<T> type, T value) {
    return read(Codec.of(type), Codec.of(type).encode(value));
  }

  private static <A, B> void assertSameBytes(Class<A> oldType, A old, Class<B> type, B value) {
    byte[] bytes = CborCodec.evolving(oldType).encode(old);
    assertThat(Codec.of(type).encode(value)).isEqualTo(bytes);
    assertThat(read(Codec.of(type), bytes)).isEqualTo(value);
  }

  @Test
  void sealedTypes_needNoAnnotations_atAnyDepth() {
    List<Command> steps = List.of(new Deposit("a", 1), new Close(), Signal.STOP);
    Plan plan = new Plan(steps, Optional.of(new Close()), new Note("n"), Signal.STOP);
    assertThat(copy(Plan.class, plan)).isEqualTo(plan);
    assertThat(steps).allMatch(step -> copy(Command.class, step).equals(step));
  }

  @Test
  void bytes_equalThoseOfTheReleasedForms_withOrWithoutTheirAnnotations() {
    var pay = new Released.Pay("a", 1);
    var forgotten = new Released.Forgotten();
    var getters = new Getters(true, List.of("a", "b"), "bob", 0);
    assertSameBytes(Released.Listed.class, pay, Command.class, new Deposit("a", 1));
    assertSameBytes(Released.Listed.class, pay, Released.Listed.class, pay);
    assertSameBytes(Released.Pay.class, pay, Released.Pay.class, pay);
    assertSameBytes(Released.Listed.class, forgotten, Released.Listed.class, forgotten);
    assertSameBytes(Released.Remark.class, new Released.Remark("n"), Note.class, new Note("n"));
    assertSameBytes(Getters.class, getters, Getters.class, getters);
    assertSameBytes(Signal.class, Signal.STOP, Signal.class, Signal.STOP);
    assertSameBytes(Long.class, 5L, long.class, 5L);
    assertThat(Codec.of(String.class).encode("ä")).isEqualTo(PlainCodecs.TEXT.encode("ä"));
  }

  @Test
  void record_canJoinASealedType_inOneDeployment() {
    Codec<Unsealed.Note> before = Codec.of(Unsealed.Note.class);
    Codec<Note> after = Codec.of(Note.class);
    assertThat(read(after, before.encode(new Unsealed.Note("n"))).text()).isEqualTo("n");
    assertThat(read(before, after.encode(new Note("n"))).text()).isEqualTo("n");
    assertThatThrownBy(() -> read(before, Codec.of(Close.class).encode(new Close())))
        .hasMessageContaining("@type");
  }

  @Test
  void twoClassesWithOneName_areRefusedAtTheStart() {
    for (Class<?> type : List.of(Twins.class, HoldsTwins.class, ValueCheckTest.Pasted.class)) {
      assertThatThrownBy(() -> Codecs.of(type, String.class, Long.class))
          .hasMessageContainingAll("$Ship", "$Scrap", "same stored name");
    }
  }

  @Test
  void rowWithAMissingNull_isReadAgain() {
    Account account = new Account(5, null, Optional.empty());
    Codec<Account> released = CborCodec.evolving(Account.class).strict();
    assertThatThrownBy(() -> read(released, released.encode(account)))
        .hasMessageContainingAll("\"email\"", "Codec.of");
    assertSameBytes(Account.class, account, Account.class, account);
  }

  @Test
  void missingPrimitivesAndUnknownFields_areRefused_unlessAResultHasGrown() {
    record Cents(long cents, Optional<String> note) {}
    record Grown(long cents, String email, int times) {}
    byte[] bytes = Codec.of(Account.class).encode(new Account(5, "a", Optional.empty()));
    var codecs = Codecs.of(Renamed.class, Grown.class, Renamed.class);
    assertThatThrownBy(() -> read(codecs.command(), bytes)).hasMessageContaining("\"email\"");
    assertThatThrownBy(() -> read(codecs.query(), bytes)).hasMessageContaining("\"times\"");
    assertThat(read(Codecs.of(Long.class, Long.class, Cents.class).result(), bytes).cents())
        .isEqualTo(5);
  }

  @Test
  void record_isStoredByItsComponentsWithSetsInOrder() {
    record Recent(Set<String> names) {}
    assertThat(copy(Card.class, new Card(false, -5))).isEqualTo(new Card(false, -5));
    assertThat(copy(Recent.class, new Recent(new LinkedHashSet<>(List.of("c", "a")))).names())
        .containsExactly("c", "a");
  }

  @Test
  void halfOfASurrogatePair_isRefused() {
    assertThatThrownBy(() -> Codec.of(String.class).encode("\ud800")).hasMessageContaining("pair");
  }
}
