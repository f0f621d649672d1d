package org.raftactors.admin.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.CborCodec;
import org.raftactors.internal.support.codec.cbor.CborVersion;

class RowsJsonTest {

  record Account(long cents, BigDecimal rate) {}

  @Test
  void cbor_keepsAllDigits() {
    byte[] bytes =
        CborCodec.of(Account.class).encode(new Account(Long.MAX_VALUE, new BigDecimal("-100.50")));

    assertThat(RowsJson.shown(bytes))
        .isEqualTo("{\"cents\":9223372036854775807,\"rate\":-100.50}")
        .isEqualTo(RowsJson.shown(CborVersion.mark(bytes, 3)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|\"\"",
        "0a|10",
        "1901f4|500",
        "35|\"5\" as text, or -22 as CBOR",
        "5ac3bc|\"Zü\"",
        "00000000000001f4|0x00000000000001f4",
        "1b5b324a|0x1b5b324a",
        "01c1|0x01c1",
        "5a7fffffff00|0x5a7fffffff00"
      })
  void value_isShownAsWhatItCanBe(String hex, String shown) {
    assertThat(RowsJson.shown(HexFormat.of().parseHex(hex))).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(strings = {"81", "9f", "c482", "bf00"})
  void endlessNesting_isShownInHexadecimal(String unit) {
    String hex = unit.repeat(30_000) + "ff";

    assertThat(RowsJson.shown(HexFormat.of().parseHex(hex))).isEqualTo("0x" + hex);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "24|,\"valueInBase64\":\"JA==\",\"valueAsText\":\"$\",\"valueAsJson\":-5",
        "c482213927f5|,\"valueInBase64\":\"xIIhOSf1\",\"valueAsJson\":-102.30",
        "8141ff|,\"valueInBase64\":\"gUH/\",\"valueAsJson\":[\"/w==\"]",
        "01c1|,\"valueInBase64\":\"AcE=\""
      })
  void programs_getTheValueWithoutProse(String hex, String fields) {
    byte[] value = HexFormat.of().parseHex(hex);
    var whole = Reports.object();
    var cut = Reports.object();

    RowsJson.putValue(whole, value, value.length);
    RowsJson.putValue(cut, value, 70_000);

    assertThat(whole).hasToString("{\"valueBytes\":" + value.length + fields + "}");
    assertThat(cut).hasToString("{\"valueBytes\":70000}");
  }

  @Test
  void deepValue_leavesItsPageReadable() {
    byte[] value = HexFormat.of().parseHex("81".repeat(999) + "01");
    var item = Reports.object();

    RowsJson.putValue(item, value, value.length);

    assertThat(item.fieldNames()).toIterable().containsExactly("valueBytes", "valueInBase64");
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Payment(UUID order, List<UUID> parts, byte[] photo, BigInteger wei, Instant at) {}

  @Test
  void fields_lookAsTheApplicationPrintsThem() {
    var payment =
        new Payment(
            UUID.fromString("7b0c1d5e-3f4a-4b6c-8d9e-0a1b2c3d4e5f"),
            List.of(new UUID(0, 1)),
            new byte[] {-1, -40},
            BigInteger.TEN.pow(21).negate(),
            Instant.parse("2027-01-02T03:04:05Z"));
    assertThat(RowsJson.shown(CborCodec.evolving(Payment.class).encode(payment)))
        .contains("\"order\":\"" + payment.order() + "\"", "\"photo\":\"0xffd8\"")
        .contains("0x" + "0".repeat(31) + "1 or " + new UUID(0, 1))
        .contains(payment.wei().toString(), payment.at().toString());
  }
}
