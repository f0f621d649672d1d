package org.raftactors.journal.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTripTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'Cents':100}         | {'cents':0}     | its field /Cents is ignored",
        "{}                    | {'cents':0}     | it lacks /cents, which is read as 0",
        "{'cents':19.99}       | {'cents':19}    | 19.99 at '/cents' is read as 19",
        "{'a':[{'b':1,'c':2}]} | {'a':[{'b':1}]} | its field /a/0/c is ignored",
        "{'a':[1,1]}           | {'a':[1]}       | [1,1] at '/a' is read as [1]",
        "{'a':1,'a':2}         | {'a':2}         | not exactly one value",
        "{'a':1} {'a':2}       | {'a':1}         | not exactly one value",
        "ann;100;eur           | ann;100         | from byte 7 on"
      })
  void valueThatIsReadDifferently_isNamed(String file, String rewritten, String difference) {
    assertThat(RoundTrip.difference(bytes(file), bytes(rewritten)).orElse("")).contains(difference);
  }

  @Test
  void layoutAndCompression_areNoDifference() throws IOException {
    var zipped = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(zipped)) {
      out.write(bytes("{'price':2.0,'tags':['a','b']}"));
    }
    byte[] file = bytes("\ufeff{ 'tags': ['b', 'a'], 'price': 2 }\r\n");

    assertThat(RoundTrip.difference(file, zipped.toByteArray())).isEmpty();
  }

  @Test
  void cbor_isComparedByItsFields() throws IOException {
    CBORMapper cbor = new CBORMapper();
    byte[] file = cbor.writeValueAsBytes(Map.of("Cents", 100));

    assertThat(RoundTrip.difference(file, cbor.writeValueAsBytes(Map.of("cents", 0))))
        .isEqualTo(Optional.of("its field /Cents is ignored"));
  }

  private static byte[] bytes(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }
}
