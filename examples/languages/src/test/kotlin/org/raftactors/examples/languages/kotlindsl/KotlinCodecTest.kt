package org.raftactors.examples.languages.kotlindsl

import ch.qos.logback.classic.Logger
import ch.qos.logback.classic.spi.ILoggingEvent
import ch.qos.logback.core.read.ListAppender
import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonInclude
import com.fasterxml.jackson.databind.JsonNode
import com.fasterxml.jackson.databind.node.ObjectNode
import java.util.HexFormat
import org.apache.pekko.serialization.jackson.JacksonMigration
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test
import org.raftactors.CborCodec
import org.raftactors.Codec
import org.raftactors.ReadBack
import org.slf4j.LoggerFactory

class KotlinCodecTest {
  data class Old(val account: String, val amount: Long)

  data class Defaults(
    val account: String,
    val amount: Long,
    val times: Int = 1,
    val note: String? = "none given",
    val tags: List<String> = listOf("old"),
    val limit: Long?,
  )

  data class Priced(val account: String, val amount: Double)

  data class Tagged(val tags: Set<String>)

  data class Grown(val account: String, val amount: Long, val tags: List<String> = emptyList())

  data class Login(val name: String) {
    @get:JsonIgnore var hash: String? = null
  }

  data class Times(val account: String, val amount: Long, val times: Int = 1)

  data class NoDefault(val account: String, val amount: Long, val times: Int)

  data class NoDefaultText(val account: String, val amount: Long, val currency: String)

  data class Renamed(val owner: Id, val amount: Long, val times: Int = 1)

  // #added
  data class Deposit(
    val account: String,
    val amount: Long,
    @get:JsonInclude(JsonInclude.Include.NON_NULL) val note: String? = null,
  )
  // #added

  @JvmInline value class Id(val value: String)

  data class Mixed(
    val id: Id,
    val isOk: Boolean,
    val uId: String,
    val amounts: Map<Long, List<Long>>,
    val replies: List<Reply>,
    val pair: Pair<String, Long>,
  ) {
    val isEmpty get() = amounts.isEmpty()
    val keys get() = amounts.keys.toList()
  }

  sealed class Bare

  data class BareClass(val by: Int) : Bare()

  data class Untyped(val value: Any)

  data class Hidden(val account: String, private val times: Int = 1)

  object ToOwner : JacksonMigration() {
    override fun currentVersion() = 2

    override fun transform(fromVersion: Int, json: JsonNode): JsonNode =
      (json as ObjectNode).set("owner", json.remove("account"))
  }

  /** What release 0.2.0 wrote for Old("a", 5). */
  private val old = HexFormat.of().parseHex("bf676163636f756e74616166616d6f756e7405ff")

  private inline fun <reified T : Any> codec(): Codec<T> = CborCodec.forKotlin(T::class.java)

  private fun <T : Any> Codec<T>.read(bytes: ByteArray): T = decode(bytes, 0, bytes.size)

  private inline fun <reified T : Any> copy(value: T): T = codec<T>().run { read(encode(value)) }

  private fun refused(vararg words: String, call: () -> Unit) {
    assertThatThrownBy(call)
      .isInstanceOf(IllegalArgumentException::class.java)
      .hasMessageContainingAll(*words)
  }

  @Test
  fun dataClasses_pass() {
    val replies = listOf(Insufficient, Balance(1), Insufficient)
    val value = Mixed(Id("x"), true, "u", mapOf(1L to listOf(2L)), replies, "a" to 3L)
    assertThat(copy(value)).isEqualTo(value)
  }

  @Test
  fun theCodec_refusesAChangedType_andReadsAllElse() {
    val priced = codec<Priced>().encode(Priced("a", 19.99))
    refused("\"amount\"", "old type") { CborCodec.forKotlin(Old::class.java).read(priced) }
    refused("\"amount\"", "old type") { Codec.of(Old::class.java).read(priced) }

    val value = Mixed(Id("x"), true, "u", mapOf(1L to listOf(2L)), listOf(Insufficient), "a" to 3L)
    val exact = CborCodec.forKotlin(Mixed::class.java)
    assertThat(exact.read(exact.encode(value))).isEqualTo(value)
    assertThat(CborCodec.forKotlin(Defaults::class.java).read(old))
      .isEqualTo(Defaults("a", 5, limit = null))
    assertThat(CborCodec.forKotlin(Renamed::class.java, ToOwner).read(old))
      .isEqualTo(Renamed(Id("a"), 5, 1))
  }

  @Test
  fun aSet_keepsItsOrder() {
    val value = Tagged(setOf("pear", "fig", "apple"))
    assertThat(codec<Tagged>().run { read(ReadBack.encode(this, value)) }.tags)
      .containsExactly("pear", "fig", "apple")
  }

  @Test
  fun anAddedList_isSkippedByTheEarlierClass_whileItIsEmpty() {
    assertThat(codec<Old>().read(codec<Grown>().encode(Grown("a", 5)))).isEqualTo(Old("a", 5))
    refused("tags") { codec<Old>().read(codec<Grown>().encode(Grown("a", 5, listOf("b")))) }
  }

  @Test
  fun anIgnoredValue_isRefused() {
    refused("\"hash\"") { ReadBack.encode(codec<Login>(), Login("a").apply { hash = "b" }) }
  }

  @Test
  fun anObject_staysTheOnlyInstance() {
    assertThat(copy<Reply>(Insufficient)).isSameAs(Insufficient)
  }

  @Test
  fun missingFields_getTheirDefaultValues() {
    assertThat(codec<Defaults>().read(old)).isEqualTo(Defaults("a", 5, limit = null))
  }

  @Test
  fun zeroAndNull_areNotReplacedByDefaultValues() {
    val value = Defaults("a", 5, 0, null, emptyList(), null)
    assertThat(copy(value)).isEqualTo(value)
  }

  @Test
  fun missingFieldWithoutDefaultValue_isRefused() {
    refused("times", "default value") { codec<NoDefault>().read(old) }
    refused("currency", "default value") { codec<NoDefaultText>().read(old) }
  }

  @Test
  fun anOldNode_readsAnAddedFieldOnlyWhileItIsNull() {
    assertThat(codec<Deposit>().encode(Deposit("a", 5))).isEqualTo(old)
    refused("note") { codec<Old>().read(codec<Deposit>().encode(Deposit("a", 5, "rent"))) }
  }

  @Test
  fun aMigration_renamesAField_andDefaultValuesStillApply() {
    val codec = CborCodec.forKotlin(Renamed::class.java, ToOwner)
    assertThat(codec.read(old)).isEqualTo(Renamed(Id("a"), 5, 1))
  }

  @Test
  fun trailingBytes_areRefused() {
    refused("Trailing") { codec<Old>().read(old + old) }
    refused("Trailing") { CborCodec.forKotlin(Renamed::class.java, ToOwner).read(old + old) }
  }

  @Test
  fun classesThatCannotComeBack_areRefusedWithTheRemedy() {
    refused("@JsonTypeInfo") { codec<Bare>().encode(BareClass(1)) }
    refused("\"value\"", "other than Any") { codec<Untyped>().encode(Untyped(5L)) }
    refused("\"times\"", "public val") { codec<Hidden>().encode(Hidden("a", 2)) }
  }

  /** The module is on this class path, and must not change what a released codec reads. */
  @Test
  fun evolving_readsAsReleased_andWarns() {
    val log = LoggerFactory.getLogger(CborCodec::class.java) as Logger
    val lines = ListAppender<ILoggingEvent>().apply { start() }
    log.addAppender(lines)
    try {
      assertThat(CborCodec.evolving(Old::class.java).encode(Old("a", 5))).isEqualTo(old)
      assertThat(lines.list).isEmpty()
      assertThat(CborCodec.evolving(Times::class.java).read(old)).isEqualTo(Times("a", 5, 0))
      assertThat(lines.list.first().formattedMessage).contains("Times", "CborCodec.forKotlin")
    } finally {
      log.detachAppender(lines)
    }
  }
}
