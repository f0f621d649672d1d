package org.raftactors.s3.internal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.Threads;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/**
 * Sends the requests of one store, from any thread. The SDK retries a request after throttling, an
 * error of the server, a broken connection or a timeout. This class retries it with new
 * credentials.
 *
 * <p>Nobody closes a store, so nothing here keeps a thread while the store is idle.
 */
final class Bucket {

  private static final Duration RENEWAL_MARGIN = Duration.ofMinutes(1);

  private final Location location;
  private @Nullable S3Client client;
  private @Nullable AwsCredentials credentials;

  Bucket(Location location) {
    this.location = location;
  }

  Location location() {
    return location;
  }

  /**
   * Sends a request, perhaps several times.
   *
   * @param key the object or prefix, for messages
   * @throws IOException as {@link Failures} words it
   */
  <T> T call(Action action, String key, Function<S3Client, T> request) throws IOException {
    try {
      AwsCredentials used = credentials();
      try {
        return request.apply(client());
      } catch (RuntimeException e) {
        int status = Failures.status(e);
        if (status < 404) { // A server may also refuse them by closing the connection.
          forgetCredentials();
        }
        // Servers have many codes for expired credentials, and an answer to HEAD has no code.
        if ((status == 400 || status == 401 || status == 403) && !credentials().equals(used)) {
          return request.apply(client());
        }
        throw e;
      }
    } catch (RuntimeException | LinkageError e) {
      throw Failures.of(location, action, key, e);
    }
  }

  /**
   * Asks a new provider each time, and closes it. A provider that stayed open would keep the keys
   * of a file that has been replaced, and the thread of its own HTTP client.
   */
  private synchronized AwsCredentials credentials() {
    Instant soon = Instant.now().plus(RENEWAL_MARGIN);
    if (credentials == null || credentials.expirationTime().filter(soon::isAfter).isPresent()) {
      try (DefaultCredentialsProvider provider = DefaultCredentialsProvider.builder().build()) {
        credentials = provider.resolveCredentials();
      } catch (RuntimeException e) {
        throw Failures.noCredentials(e, System.getenv());
      }
    }
    return credentials;
  }

  private synchronized void forgetCredentials() {
    credentials = null;
  }

  /** The SDK itself repeats a request whose credentials have expired, and asks for them again. */
  private final class Provider implements AwsCredentialsProvider {
    @Override
    public AwsCredentials resolveCredentials() {
      return credentials();
    }

    @Override
    public CompletableFuture<Void> invalidate(AwsCredentialsIdentity refused) {
      forgetCredentials();
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Makes the client at the first request, because looking for the region can use the network. */
  private synchronized S3Client client() {
    if (client == null) {
      try {
        client = builder().build();
      } catch (RuntimeException e) {
        throw new Failures.SetupException(Failures.NO_CLIENT, e);
      }
    }
    return client;
  }

  private S3ClientBuilder builder() {
    S3ClientBuilder builder = S3Client.builder();
    location.endpoint().ifPresent(builder::endpointOverride);
    location.option("region").map(Region::of).ifPresent(builder::region);
    return builder
        .credentialsProvider(new Provider())
        .endpointProvider(endpoints())
        // Unlike the JDK's URL connection, this client can abort a write that is stuck in TLS.
        .httpClientBuilder(
            Apache5HttpClient.builder()
                .connectionTimeout(location.timeout())
                .socketTimeout(location.timeout())
                .useIdleConnectionReaper(false))
        // Many compatible servers lack trailing checksums. Uploads carry Content-MD5 instead.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
        .overrideConfiguration(
            all ->
                all.retryStrategy(retries())
                    .scheduledExecutorService(Threads.timer("raft-s3-timer")));
  }

  /** Servers other than Amazon's rarely have a host name for each bucket. */
  S3EndpointProvider endpoints() {
    S3EndpointProvider usual = S3EndpointProvider.defaultProvider();
    return request -> {
      boolean inPath =
          location.option("path-style").map("on"::equals).orElse(request.endpoint() != null);
      return usual.resolveEndpoint(request.toBuilder().forcePathStyle(inPath).build());
    };
  }

  /** The SDK's own pauses are so short that a brief outage would end an upload of hours. */
  private RetryStrategy retries() {
    BackoffStrategy pauses =
        BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(500), Duration.ofSeconds(20));
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(location.attempts())
        .backoffStrategy(pauses)
        .throttlingBackoffStrategy(pauses)
        .circuitBreakerEnabled(false)
        // The XML parser hides that the connection broke in the middle of an answer.
        .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
        .build();
  }
}
