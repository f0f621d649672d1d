package org.raftactors.examples.languages.scaladsl

import com.fasterxml.jackson.annotation.{JsonInclude, JsonSubTypes, JsonTypeInfo}
import com.fasterxml.jackson.databind.JsonNode
import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import com.fasterxml.jackson.databind.node.ObjectNode
import org.apache.pekko.serialization.jackson.JacksonMigration
import org.raftactors.{CborCodec, Codec, ReadBack}
import org.scalatest.funsuite.AnyFunSuite

import java.time.OffsetDateTime
import java.util.HexFormat
import scala.beans.BeanProperty
import scala.collection.immutable.SortedMap
import scala.reflect.{ClassTag, classTag}

final case class TopLevel(account: String, amount: Long, times: Int = 1)

object ScalaCodecTest {
  final case class Old(account: String, amount: Long)
  final case class Defaults(
      account: String,
      amount: Long,
      times: Int = 1,
      currency: String = "EUR",
      note: Option[String] = Some("none given"),
      tags: List[String] = List("old"),
      reference: Option[String])
  final case class Priced(account: String, amount: Double)
  final case class NoDefault(account: String, amount: Long, times: Int)
  final case class NoDefaultText(account: String, amount: Long, currency: String, times: Int = 1)
  final case class Renamed(owner: String, amount: Long, times: Int = 1)
  // #added
  final case class Deposit(
      account: String,
      amount: Long,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) note: Option[String] = None)
  // #added

  // #erased
  final case class Holdings(
      @JsonDeserialize(contentAs = classOf[java.lang.Long]) balances: Map[String, Long])
  // #erased

  final case class Id(value: String) extends AnyVal
  final case class Mixed(
      id: Id,
      list: List[Old],
      vector: Vector[String],
      set: Set[String],
      map: Map[String, Seq[Old]],
      sorted: SortedMap[String, BigDecimal],
      either: Either[String, Old],
      pair: (String, Old),
      at: OffsetDateTime,
      isOk: Boolean) {
    def isEmpty: Boolean = list.isEmpty
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(Array(
    new JsonSubTypes.Type(value = classOf[Stop.type], name = "stop"),
    new JsonSubTypes.Type(value = classOf[Ping], name = "ping"),
    new JsonSubTypes.Type(value = classOf[Move], name = "move")))
  sealed trait Step
  case object Stop extends Step
  final case class Ping() extends Step
  final case class Move(by: Int = 1) extends Step
  final case class Unlisted(by: Int) extends Step
  final case class Plan(steps: List[Step], last: Option[Step], name: String)

  sealed trait Bare
  final case class BareClass(by: Int) extends Bare
  case object BareObject extends Bare
  final case class HoldsBare(bare: Bare)

  final case class ErasedOption(limit: Option[Long])
  final case class ErasedList(limit: Map[String, List[Long]])
  final case class ErasedKey(limit: Map[Long, String])
  final case class ErasedTuple(limit: (String, Long))
  final case class ErasedAny(limit: Any)
  final case class HoldsErased(inner: ErasedOption)
  final case class Named(
      @JsonDeserialize(contentAs = classOf[java.lang.Long]) limit: Option[Long],
      @JsonDeserialize(keyAs = classOf[java.lang.Long]) names: Map[Long, String],
      nested: Map[String, List[java.lang.Long]])

  final case class Nested(note: Option[Option[String]])
  final case class Bytes(data: Array[Byte], note: Option[String] = Some("none given"))
  final class Plain(times: Int = 1) { def twice: Int = 2 * times }
  final class Partly(val account: String, times: Int = 1) { def twice: Int = 2 * times }
  final case class Curried(account: String)(times: Int = 1) { def twice: Int = 2 * times }
  final case class Bean(@BeanProperty account: String, @BeanProperty amount: Long)
  final case class BeanWithOption(@BeanProperty note: Option[String])

  object ToOwner extends JacksonMigration {
    override def currentVersion: Int = 2
    override def transform(from: Int, json: JsonNode): JsonNode = {
      val fields = json.asInstanceOf[ObjectNode]
      fields.set[JsonNode]("owner", fields.remove("account"))
    }
  }

  /** What release 0.2.0 wrote for Bean("a", 5). */
  private val Released = HexFormat.of().parseHex("bf676163636f756e74616166616d6f756e7405ff")
}

class ScalaCodecTest extends AnyFunSuite {
  import ScalaCodecTest._

  private def classOfTag[T: ClassTag] = classTag[T].runtimeClass.asInstanceOf[Class[T]]
  private def codec[T: ClassTag]: Codec[T] = CborCodec.forScala(classOfTag[T])
  private def read[T](codec: Codec[T], bytes: Array[Byte]): T = codec.decode(bytes, 0, bytes.length)
  private def copy[T: ClassTag](value: T): T = read(codec[T], codec[T].encode(value))
  private def old = codec[Old].encode(Old("a", 5))

  private def refused(words: String*)(call: => Any): Unit = {
    val message = intercept[IllegalArgumentException](call).getMessage
    words.foreach(word => assert(message.contains(word)))
  }

  test("the codec refuses a changed type") {
    val priced = codec[Priced].encode(Priced("a", 19.99))
    refused("\"amount\"", "old type")(read(codec[Old], priced))
    assert(read(codec[Priced], old) == Priced("a", 5))
    assert(read(codec[Defaults], old) == Defaults("a", 5, reference = None))
  }

  test("case classes pass with collections, options and dates") {
    val one = Old("a", 5)
    val value = Mixed(
      Id("x"), List(one), Vector("b", "a"), Set("c"), Map("d" -> Seq(one)),
      SortedMap("e" -> BigDecimal("1.50")), Right(one), ("f", one),
      OffsetDateTime.parse("2026-12-18T10:00:00+02:00"), isOk = true)
    assert(copy(value) == value)
    assert(copy(value).sorted("e").scale == 2)
  }

  test("sealed traits pass, and a case object stays the only instance") {
    assert(copy[Step](Stop) eq Stop)
    val plan = Plan(List(Stop, Move(0), Ping(), Stop, Move()), Some(Stop), "plan")
    assert(copy(plan) == plan)
  }

  test("missing fields get their default values") {
    assert(read(codec[Defaults], old) == Defaults("a", 5, reference = None))
    assert(read(codec[TopLevel], old) == TopLevel("a", 5, 1))
  }

  test("0, null, None and Nil are not replaced by default values") {
    val value = Defaults("a", 5, 0, null, None, Nil, None)
    assert(copy(value) == value)
    assert(copy(Bytes(Array[Byte](1), None)).note.isEmpty)
  }

  test("a missing field without a default value is refused") {
    refused("\"times\"", "default value")(read(codec[NoDefault], old))
    refused("\"currency\"", "default value")(read(codec[NoDefaultText], old))
  }

  test("an old node reads an added option only while it is empty") {
    assert(read(codec[Old], codec[Deposit].encode(Deposit("a", 5))) == Old("a", 5))
    refused("note")(read(codec[Old], codec[Deposit].encode(Deposit("a", 5, Some("rent")))))
  }

  test("a migration renames a field, and default values still apply") {
    assert(read(CborCodec.forScala(classOf[Renamed], ToOwner), old) == Renamed("a", 5, 1))
  }

  test("erased numbers are refused") {
    val words = Seq("\"limit\"", "contentAs = classOf[java.lang.Long]")
    refused(words: _*)(copy(ErasedOption(Some(5))))
    refused(words: _*)(codec[ErasedOption].encode(ErasedOption(None)))
    refused(words: _*)(copy(ErasedList(Map("a" -> List(5)))))
    refused(words: _*)(copy(ErasedKey(Map(5L -> "a"))))
    refused(words: _*)(copy(ErasedTuple(("a", 5))))
    refused(words: _*)(copy(ErasedAny(5L)))
    refused(words: _*)(copy(HoldsErased(ErasedOption(Some(5)))))
    refused("wrap it in a case class")(codec[Map[String, Long]])
  }

  test("numbers whose type is named can be used") {
    val named = copy(Named(Some(5), Map(6L -> "a"), Map("b" -> List(7L))))
    assert(named.limit.get + named.names.keys.head + named.nested("b").head == 18)
    assert(copy(Holdings(Map("a" -> 5))).balances("a") + 1 == 6)
  }

  test("a sealed trait without annotations is told which to add") {
    refused("@JsonTypeInfo", "@JsonSubTypes")(codec[Bare].encode(BareClass(1)))
    refused("@JsonTypeInfo", "@JsonSubTypes")(codec[Bare].encode(BareObject))
    refused("@JsonTypeInfo", "@JsonSubTypes")(codec[HoldsBare].encode(HoldsBare(BareObject)))
    refused("Unlisted", "@JsonSubTypes")(codec[Step].encode(Unlisted(1)))
  }

  test("a value that would come back as another is refused") {
    refused("another value")(codec[Nested].encode(Nested(Some(None))))
    refused("another value")(codec[Deposit].encode(Deposit("a", 5, Some(null))))
  }

  test("a parameter that is no val is not replaced by its default value") {
    refused("\"times\"", "public val")(codec[Plain].encode(new Plain(2)))
    refused("\"times\"", "public val")(codec[Partly].encode(new Partly("a", 2)))
    refused("\"times\"", "public val")(codec[Curried].encode(Curried("a")(2)))
  }

  test("the codecs for Java name the codec for Scala") {
    refused("forScala")(CborCodec.of(classOf[TopLevel]).encode(TopLevel("a", 5)))
    refused("forScala")(CborCodec.evolving(classOf[TopLevel]).encode(TopLevel("a", 5)))
    refused("forScala")(CborCodec.of(classOf[Old]).encode(Old("a", 5)))
    val options = CborCodec.evolving(classOf[BeanWithOption])
    refused("forScala")(ReadBack.encode(options, BeanWithOption(Some("a"))))
    refused("forScala")(ReadBack.encode(options, BeanWithOption(None)))
  }

  test("bean properties keep the bytes of release 0.2.0") {
    for (codec <- Seq(CborCodec.of(classOf[Bean]), CborCodec.evolving(classOf[Bean]), codec[Bean])) {
      assert(read(codec, Released) == Bean("a", 5))
      assert(codec.encode(Bean("a", 5)).sameElements(Released))
    }
  }
}
