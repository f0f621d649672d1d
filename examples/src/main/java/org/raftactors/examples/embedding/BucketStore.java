package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.raftactors.backup.BackupStore;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Backups in a bucket, by four requests in the style of S3: PutObject, GetObject, ListObjectsV2 and
 * DeleteObject. With the SDK of a provider, each method is the call of that name, and the SDK signs
 * the requests and splits large uploads.
 */
public final class BucketStore implements BackupStore {

  private static final int SILENCE_MILLIS = 60_000;
  private static final int PART_BYTES = 64 << 10;

  private final URI bucket;
  private final int silenceMillis;
  private final Consumer<HttpURLConnection> authorize;

  /**
   * Sends nothing yet.
   *
   * @param bucket its address, without a slash at the end
   * @param authorize adds the credentials to a request
   */
  public BucketStore(URI bucket, Consumer<HttpURLConnection> authorize) {
    this(bucket, authorize, SILENCE_MILLIS);
  }

  BucketStore(URI bucket, Consumer<HttpURLConnection> authorize, int silenceMillis) {
    this.silenceMillis = silenceMillis;
    this.bucket = bucket;
    this.authorize = authorize;
  }

  @Override
  public void put(String name, InputStream content, long size) throws IOException {
    HttpURLConnection request = request("PUT", "/" + name);
    request.setDoOutput(true);
    request.setFixedLengthStreamingMode(size);
    OutputStream body = request.getOutputStream();
    ExecutorService writers = Executors.newCachedThreadPool(BucketStore::daemon);
    try {
      byte[] part = new byte[PART_BYTES];
      for (int length; (length = content.read(part)) >= 0; ) {
        int filled = length;
        write(writers, () -> body.write(part, 0, filled));
      }
      write(writers, body::close);
    } catch (IOException | RuntimeException e) {
      writers.execute(request::disconnect); // With TLS, this waits for the write that is stuck.
      throw e;
    } finally {
      writers.shutdown();
    }
    answer(request).close();
  }

  private interface Write {
    void run() throws IOException;
  }

  /** The JDK's timeout covers only reads, so another thread writes while this thread waits. */
  private void write(ExecutorService writers, Write write) throws IOException {
    try {
      writers
          .submit(
              () -> {
                write.run();
                return null;
              })
          .get(silenceMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("%s has taken no data for %d ms".formatted(bucket, silenceMillis), e);
    } catch (ExecutionException e) {
      throw new IOException("the upload to " + bucket + " has failed: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the upload to " + bucket + " was interrupted", e);
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "bucket-upload");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public InputStream get(String name) throws IOException {
    return answer(request("GET", "/" + name));
  }

  @Override
  public void delete(String name) throws IOException {
    HttpURLConnection request = request("DELETE", "/" + name);
    if (request.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND) {
      answer(request).close();
    }
  }

  @Override
  public List<String> list() throws IOException {
    List<String> names = new ArrayList<>();
    String next = "";
    do {
      Document page = xml(answer(request("GET", "?list-type=2" + next)));
      names.addAll(texts(page, "Key"));
      next =
          texts(page, "NextContinuationToken").stream()
              .findFirst()
              .map(token -> "&continuation-token=" + URLEncoder.encode(token, UTF_8))
              .orElse("");
    } while (!next.isEmpty());
    return names;
  }

  private HttpURLConnection request(String method, String rest) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create(bucket + rest).toURL().openConnection();
    request.setRequestMethod(method);
    request.setInstanceFollowRedirects(false);
    request.setConnectTimeout(silenceMillis);
    request.setReadTimeout(silenceMillis);
    authorize.accept(request);
    return request;
  }

  private static InputStream answer(HttpURLConnection request) throws IOException {
    int status = request.getResponseCode();
    if (status / 100 != 2) {
      request.disconnect();
      throw new IOException(
          request.getRequestMethod() + " " + request.getURL() + " was answered with " + status);
    }
    return request.getInputStream();
  }

  private Document xml(InputStream body) throws IOException {
    try (body) {
      DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultInstance();
      parsers.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      return parsers.newDocumentBuilder().parse(body);
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("the listing of " + bucket + " cannot be read", e);
    }
  }

  private static List<String> texts(Document page, String tag) {
    NodeList found = page.getElementsByTagName(tag);
    return IntStream.range(0, found.getLength())
        .mapToObj(i -> found.item(i).getTextContent())
        .toList();
  }

  @Override
  public String toString() {
    return bucket.toString();
  }
}
