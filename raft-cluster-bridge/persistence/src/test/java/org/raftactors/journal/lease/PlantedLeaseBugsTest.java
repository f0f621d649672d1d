package org.raftactors.journal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.journal.testing.Bug;

/** Leaves out each rule of the lease in the real source, and expects {@link LeaseRun} to fail. */
@Tag("long")
class PlantedLeaseBugsTest {

  static List<Arguments> rulesOfOwners() {
    return List.of(
        bug(
            "the owner name does not identify a holder",
            "two holders",
            "LeaseMachine",
            "!granted.holder().equals(request.holder())",
            "!granted.owner().equals(request.owner())"),
        bug(
            "a late attempt does not replace a later one",
            "a lease is lost too soon",
            "LeaseMachine",
            "|| request.attempt() < granted.attempt()",
            ""),
        bug(
            "a copy of an attempt keeps its grant",
            "a lease is lost too soon",
            "LeaseMachine",
            "request.attempt() == granted.attempt()",
            "request.attempt() < 0"),
        bug(
            "a new attempt gets a new expiry",
            "a lease is lost too soon",
            "LeaseMachine",
            "request.attempt() == granted.attempt()",
            "request.attempt() > 0"),
        bug(
            "a release names its holder",
            "two holders",
            "LeaseMachine",
            "&& held.request().holder().equals(release.holder())",
            ""),
        bug(
            "a late release leaves a later grant alone",
            "a lease is lost too soon",
            "LeaseMachine",
            "&& held.request().attempt() <= release.attempt()",
            ""),
        bug(
            "a release frees the lease",
            "a released lease is not free",
            "LeaseMachine",
            "attempt() <= release.attempt()",
            "attempt() < release.attempt()"),
        bug(
            "grant numbers rise across a restore",
            "a grant number does not rise",
            "LeaseMachine",
            "Math.max(lastNumber + 1, now * 1000)",
            "lastNumber + 1"));
  }

  static List<Arguments> rulesOfExpiry() {
    return List.of(
        bug(
            "a lease expires",
            "a free lease is not granted",
            "LeaseMachine",
            "expiry() <= now",
            "expiry() <= 0"),
        bug(
            "a renewal extends the lease",
            "two holders",
            "LeaseMachine",
            "number, now + held.request().millis()",
            "number, held.expiry()"),
        bug(
            "a renewal names the grants that have ended",
            "a lease is trusted that the cluster has called ended",
            "LeaseMachine",
            "ended.add(number);",
            ""),
        bug(
            "a snapshot holds the grants",
            "replicas differ",
            "LeaseMachine",
            "image.grants().forEach(this::add);",
            ""),
        bug(
            "the holder gives up before the expiry",
            "two holders",
            "LeaseTimes",
            " - 2 * interval.toNanos()",
            ""),
        bug(
            "the margin leaves the actor time to stop",
            "two holders",
            "LeaseTimes",
            "2 * interval.toNanos()",
            "interval.toNanos()"),
        bug(
            "a lost lease is left to expire",
            "two actors",
            "LeaseHolder",
            "isLost || !mayBeGranted",
            "!mayBeGranted"));
  }

  static List<Arguments> rulesOfHolders() {
    return List.of(
        bug(
            "a grant counts from the request",
            "two holders",
            "LeaseHolder",
            "asked + keeper",
            "port.nanoTime() + keeper"),
        bug(
            "a renewal counts from the request",
            "two actors",
            "LeaseHolder",
            "sent + keeper",
            "port.nanoTime() + keeper"),
        bug(
            "the check reads the clock",
            "two holders",
            "LeaseHolder",
            "held != null && isTrusted(held) ?",
            "held != null ?"),
        bug(
            "the clock may overflow",
            "a loss is not reported in time",
            "LeaseHolder",
            "held.until() - port.nanoTime() > 0",
            "held.until() > port.nanoTime()"),
        bug(
            "a renewal counts only for its grant",
            "a lease is lost too soon",
            "LeaseHolder",
            "if (held != null && held.grant() == grant) {\n        long",
            "if (held != null) {\n        long"));
  }

  static List<Arguments> rulesOfAnswers() {
    return List.of(
        bug(
            "a release ends the trust at once",
            "a released lease is still trusted",
            "LeaseHolder",
            "drop();\n      abandoned",
            "abandoned"),
        bug(
            "a grant that follows a release is ignored",
            "a lease is trusted that nobody wants",
            "LeaseHolder",
            "acquiring == null || number != attempt",
            "number < 0"),
        bug(
            "only a refusal gives false",
            "false without a refusal",
            "LeaseHolder",
            "result.completeExceptionally(failure)",
            "result.complete(false)"),
        bug(
            "a timer reports the loss",
            "a loss is not reported in time",
            "LeaseHolder",
            "keeper.keep(held.grant(), this);\n      watch(held);",
            "keeper.keep(held.grant(), this);"),
        bug(
            "a loss is reported once",
            "a loss is reported twice",
            "LeaseHolder",
            "drop();\n    isLost = true;",
            "isLost = true;"),
        bug(
            "leases are renewed again and again",
            "a lease is lost without a fault",
            "LeaseKeeper",
            "!due.isEmpty() && port",
            "due.isEmpty() && port"),
        bug(
            "retries end",
            "a call is not answered in time",
            "LeaseKeeper",
            "deadline - port.nanoTime() <= RETRY_AFTER",
            "false"));
  }

  private static Arguments bug(
      String rule, String finding, String file, String original, String replacement) {
    return Arguments.of(new Bug(rule, "lease/" + file, original, replacement), finding);
  }

  @ParameterizedTest
  @MethodSource({"rulesOfOwners", "rulesOfExpiry", "rulesOfHolders", "rulesOfAnswers"})
  void simulation_fails_withoutTheRule(Bug bug, String finding, @TempDir Path folder)
      throws Exception {
    assertThat(bug.plantIn(LeaseRun.class, folder).map(Throwable::toString))
        .as("what a judge finds without the rule '%s'", bug)
        .hasValueSatisfying(found -> assertThat(found).contains("AssertionError: " + finding));
  }
}
