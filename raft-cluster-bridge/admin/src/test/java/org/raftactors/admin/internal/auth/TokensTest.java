package org.raftactors.admin.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.security.TextFile;

class TokensTest {

  private static final String SECRET = "secret-0123456789";

  private static Tokens tokens(String text) {
    return new Tokens(new TextFile("tokens", "file", text));
  }

  @Test
  void wholeToken_hasItsRole() {
    Tokens tokens =
        tokens("# ours\r\n\r\n Read\t" + SECRET + " # shop\r\nadmin " + SECRET + "/+==");
    assertThat(Stream.of(SECRET, SECRET + "/+==", SECRET + "/", SECRET.substring(1), ""))
        .map(tokens::accessOf)
        .containsExactly(Access.READ, Access.ADMIN, Access.PUBLIC, Access.PUBLIC, Access.PUBLIC);
    assertThat(tokens("#admin " + SECRET).accessOf(SECRET)).isEqualTo(Access.PUBLIC);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        SECRET,
        SECRET + " read",
        "read secret",
        "public " + SECRET,
        "read " + SECRET + "\nadmin " + SECRET
      })
  void badFile_isRefused_withoutBeingQuoted(String text) {
    assertThatThrownBy(() -> tokens(text))
        .hasMessageStartingWith("tokens = file: ")
        .hasMessageNotContaining("secret");
  }

  @Test
  void invisibleCharacter_isNamed_unlessItIsInAComment() {
    assertThatThrownBy(() -> tokens("# Zürich\nread\u00a0" + SECRET))
        .hasMessageContainingAll("line 2", "U+00A0 (NO-BREAK SPACE)")
        .hasMessageNotContaining("secret");
  }
}
