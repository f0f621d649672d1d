package org.raftactors.admin.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes and looks up files only, and opens no socket. */
class LocalTokenTest {

  @TempDir private Path root = Path.of("");

  private Path directory() {
    return root.resolve("tokens");
  }

  private LocalToken published(String address, int port) throws IOException {
    LocalToken token = new LocalToken(directory(), InetAddress.getByName(address), port);
    token.publish();
    return token;
  }

  private Optional<String> find(String target) {
    return LocalToken.find(directory(), URI.create(target), null);
  }

  @Test
  void token_isReadableOnlyByItsOwner() throws IOException {
    Path file = published("127.0.0.1", 8551).file();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(directory().toFile().list()).containsExactly("127.0.0.1-8551.token");
  }

  @Test
  void token_isFoundOnlyForItsOwnServer() throws IOException {
    LocalToken first = published("127.0.0.1", 8551);
    LocalToken second = published("127.0.0.1", 8552);

    assertThat(find("http://127.0.0.1:8551/raft/backup")).contains(first.secret());
    assertThat(find("http://localhost:8552/")).contains(second.secret());
    assertThat(first.secret()).isNotEqualTo(second.secret());
    assertThat(find("http://127.0.0.1:8553/")).isEmpty();
    assertThat(find("http://127.0.0.2:8551/")).isEmpty();
    assertThat(find("http://[::1]:8551/")).isEmpty();
  }

  @Test
  void tokenOfAServerAtAllAddresses_staysOnThisMachine() throws IOException {
    LocalToken token = published("0.0.0.0", 8551);

    assertThat(find("http://127.0.0.2:8551/")).contains(token.secret());
    assertThat(find("http://203.0.113.7:8551/")).isEmpty();
    assertThat(find("http://n1.example.com:8551/")).isEmpty();
    assertThat(find("http://[::1]:8551/")).isEmpty();
    var proxy = ProxySelector.of(InetSocketAddress.createUnresolved("proxy.invalid", 3128));
    assertThat(LocalToken.find(directory(), URI.create("http://127.0.0.1:8551/"), proxy)).isEmpty();
  }

  @Test
  void tokenOfAProcessThatHasEnded_isNotFound() throws IOException {
    Path file = published("127.0.0.1", 8551).file();

    Files.writeString(file, Integer.MAX_VALUE + ".0123456789abcdef");

    assertThat(find("http://127.0.0.1:8551/")).isEmpty();
  }

  @Test
  void finalWithdrawal_sparesTheTokenOfALaterServer() throws IOException {
    LocalToken earlier = published("127.0.0.1", 8551);
    LocalToken later = published("127.0.0.1", 8551);

    earlier.withdraw();
    earlier.publish();
    assertThat(find("http://127.0.0.1:8551/")).contains(later.secret());
    later.withdraw();
    assertThat(directory()).isEmptyDirectory();
  }

  @Test
  void directoryThatOthersCanChange_isNeitherWrittenNorTrusted() throws IOException {
    LocalToken token = published("127.0.0.1", 8551);

    Files.setPosixFilePermissions(directory(), PosixFilePermissions.fromString("rwxrwxrwx"));

    assertThat(find("http://127.0.0.1:8551/")).isEmpty();
    assertThatThrownBy(token::publish).hasMessageContaining("with mode 700");
  }
}
