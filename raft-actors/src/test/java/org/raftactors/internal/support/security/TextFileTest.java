package org.raftactors.internal.support.security;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

  @TempDir Path directory;

  private static List<byte[]> encodings(String text) {
    List<byte[]> all = new ArrayList<>();
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      all.add(text.getBytes(charset));
      all.add(("\uFEFF" + text).getBytes(charset));
    }
    return all;
  }

  private String read(byte[]... parts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      bytes.writeBytes(part);
    }
    Path file = Files.write(directory.resolve("file"), bytes.toByteArray());
    return TextFile.read("setting", file.toString()).text();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a = 1",
        "\nadmin 0123456789abcdef\n",
        "# Müller\r\nzone = \"上海\"\r\n",
        "# Привет\n上海 = 1\n# 😀\n"
      })
  void text_isTheSame_inEachEncoding(String text) throws IOException {
    for (byte[] bytes : encodings(text)) {
      assertThat(read(bytes)).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", ""})
  void appendedText_isRead_inAnotherEncoding(String lineEnd) throws IOException {
    String first = "admin 0123456789abcdef" + lineEnd;
    String second = "write fedcba9876543210" + lineEnd;
    for (byte[] head : encodings(first)) {
      for (byte[] tail : encodings(second)) {
        assertThat(read(head, tail, head)).isEqualTo(first + second + first);
      }
    }
  }

  @Test
  void oddCharacter_isNamed() {
    assertThat(TextFile.oddCharacter("read\t token\r\n")).isEmpty();
    assertThat(TextFile.oddCharacter("read\u00a0token").orElseThrow())
        .contains("U+00A0", "NO-BREAK SPACE");
    assertThat(TextFile.oddCharacter("r\0\0\0").orElseThrow()).contains("UTF-8", "UTF-16");
  }
}
