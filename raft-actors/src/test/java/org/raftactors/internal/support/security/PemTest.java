package org.raftactors.internal.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A second CA is appended to a good file. Either it is read, or its omission is reported. */
class PemTest {

  private String first;
  private String second;
  private byte[] der;

  @BeforeEach
  void makeCas() throws Exception {
    first = new TestCa().certificate;
    second = new TestCa().certificate;
    der = Pem.certificates(new TextFile("ca", "file", second)).get(0).getEncoded();
  }

  private TextFile with(String appended) {
    return new TextFile("ca", "file", first + appended);
  }

  @ParameterizedTest
  @CsvSource({
    "X509 CERTIFICATE, '', true",
    "TRUSTED CERTIFICATE, '', true",
    "TRUSTED CERTIFICATE, 300c300a06082b06010505070301, true", // trusted for servers
    "TRUSTED CERTIFICATE, 300c300a06082b06010505070304, false", // trusted for mail only
    "TRUSTED CERTIFICATE, 300ca00a06082b06010505070301, false", // rejected for servers
    "TRUSTED CERTIFICATE, 30847fffffff, false",
    "PKCS7, '', false"
  })
  void blockOfAnotherKind_isReadOrReported(String label, String settings, boolean read) {
    byte[] more = HexFormat.of().parseHex(settings);
    byte[] content = ByteBuffer.allocate(der.length + more.length).put(der).put(more).array();
    TextFile file =
        with(
            "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
    assertThat(Pem.certificates(file)).hasSize(read ? 2 : 1);
    assertThat(Pem.unread(file).isEmpty()).isEqualTo(read);
  }

  @Test
  void certificateOutsideABlock_isReported() {
    for (String appended :
        List.of(
            new String(der, StandardCharsets.UTF_8),
            Base64.getEncoder().encodeToString(der),
            second.replace("-----", "\u2014\u2013"),
            second.replace("BEGIN ", "BEGIN\u00a0"),
            second.substring(3))) {
      assertThat(Pem.unread(with(appended)).orElseThrow()).startsWith("ca = file: a part of it");
    }
  }

  @Test
  void textAroundBlocks_isNoProblem() {
    assertThat(Pem.unread(with("# Z\ufffdrich, end of certificate 1\nBag Attributes\n" + second)))
        .isEmpty();
  }

  @Test
  void refusal_namesWhatAnEditorHides() {
    assertThatThrownBy(() -> Pem.certificates(with(second.replace("\nMI", "\n\u00a0MI"))))
        .hasMessageContaining("NO-BREAK SPACE");
    TextFile binary = new TextFile("ca", "file", new String(der, StandardCharsets.UTF_8));
    assertThatThrownBy(() -> Pem.certificates(binary)).hasMessageContaining("such as DER");
  }
}
