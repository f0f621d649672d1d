package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.examples.process.Reply;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * The nodes, each at a {@link Place} of its own, and proxies in front of the remoting and of the
 * replication links of each. Clients are not behind the proxies. Where members change, there are
 * more places than nodes. Aging runs have no proxies, and the wallet has a bucket. The journal also
 * has members without a disk, and a database for their projection.
 */
final class ChaosCluster implements AutoCloseable {

  private static final int DISKLESS_MEMBERS = 2;

  private final ChaosOptions options;
  private final List<Place> places = new ArrayList<>();
  private final List<ChaosNode> nodes = new ArrayList<>();
  private final List<Place> disklessPlaces = new ArrayList<>();
  private final List<ChaosNode> diskless = new ArrayList<>();
  private final Map<Fault.Direction, Link> links = new HashMap<>();
  private final List<Proxy> proxies = new ArrayList<>();
  private final List<OwnDisk> disks = new ArrayList<>();
  private final NodeClient client = new NodeClient();
  private final @Nullable VersionedBucket bucket;
  private final @Nullable BookingsDatabase database;
  private final int providerPort;

  ChaosCluster(ChaosOptions options, Path root) throws IOException {
    this.options = options;
    this.database = options.runsJournal() ? new BookingsDatabase() : null;
    int count = options.places() + (options.runsJournal() ? DISKLESS_MEMBERS : 0);
    boolean archives = options.workload() == ChaosOptions.Workload.WALLET;
    boolean bills = options.workload() == ChaosOptions.Workload.BILLING;
    List<Integer> ports =
        FreePorts.find(3 * count + (archives ? VersionedBucket.PORTS : bills ? 1 : 0));
    for (int i = 0; i < count; i++) {
      (i < options.places() ? places : disklessPlaces)
          .add(new Place(i, ports.get(i), ports.get(count + i), ports.get(2 * count + i), root));
    }
    bucket =
        archives
            ? new VersionedBucket(root.resolve("bucket"), ports.subList(3 * count, ports.size()))
            : null;
    providerPort = bills ? ports.get(3 * count) : 0;
    if (options.workload() != ChaosOptions.Workload.KV && !options.runsJournal()) {
      addServices(root);
      return;
    }
    String seeds =
        String.join(
            ",",
            places.subList(0, options.nodes()).stream()
                .map(place -> place.address(name(place)))
                .toList());
    List<String> initial =
        List.of("--seeds", seeds, "--partitions", Integer.toString(options.partitions()));
    for (Place place : places) {
      nodes.add(
          new ChaosNode(
              place.process(
                  options,
                  name(place),
                  place.number() < options.nodes() ? initial : List.of("--join", seeds)),
              place.home(),
              mount(place.home()),
              place.number() >= options.firstNodes()));
    }
    for (Place place : disklessPlaces) {
      List<String> arguments = List.of("--seeds", seeds, "--database", database().url());
      NodeProcess process = place.process(options, "m" + (diskless.size() + 1), arguments);
      diskless.add(new ChaosNode(process, place.home(), null, false));
    }
    connect();
  }

  /** Adds the nodes of a service that takes all its settings from system properties. */
  private void addServices(Path root) throws IOException {
    List<String> all = places.stream().map(place -> place.address(name(place))).toList();
    for (Place place : places) {
      NodeProcess process =
          switch (options.workload()) {
            case WALLET -> place.wallet(options, name(place), all, bucket().location());
            case BILLING -> place.billing(options, name(place), all, providerPort);
            default ->
                place.aging(
                    options, name(place), all, new WarehousePlan(options.seconds()).settings(root));
          };
      nodes.add(new ChaosNode(process, place.home(), null, false));
    }
    if (options.workload() == ChaosOptions.Workload.BILLING) {
      connect();
    }
  }

  /** A member without a disk shares the links of a node, so a cut leaves both on one side. */
  private void connect() throws IOException {
    List<Place> all = Stream.concat(places.stream(), disklessPlaces.stream()).toList();
    for (Place place : all) {
      Map<InetAddress, Link> toThis = new HashMap<>();
      for (Place from : all) {
        if (from.number() != place.number()) {
          var way =
              new Fault.Direction(from.number() % places.size(), place.number() % places.size());
          toThis.put(
              InetAddress.getByName(from.bound()), links.computeIfAbsent(way, any -> new Link()));
        }
      }
      proxies.addAll(place.proxies(toThis));
    }
  }

  private static String name(Place place) {
    return "n" + (place.number() + 1);
  }

  private @Nullable OwnDisk mount(Path home) throws IOException {
    boolean fills = options.faults().contains(Fault.Kind.FULL);
    boolean hangs = options.faults().contains(Fault.Kind.HANG);
    if (!fills && !hangs) {
      return null;
    }
    OwnDisk disk = hangs ? OwnDisk.mountImage(home, fills) : OwnDisk.mount(home);
    disks.add(disk);
    return disk;
  }

  /**
   * Prepares a node that is to join through all others.
   *
   * @param place number of its place
   * @param id that no node has had
   * @param more further arguments
   */
  NodeProcess joining(int place, String id, List<String> more) {
    List<String> others = new ArrayList<>();
    for (Place other : places) {
      ChaosNode node = nodes.get(other.number());
      if (other.number() != place && node.isExpected()) {
        others.add(other.address(node.process().id()));
      }
    }
    List<String> arguments = new ArrayList<>(List.of("--join", String.join(",", others)));
    arguments.addAll(more);
    return places.get(place).process(options, id, arguments);
  }

  List<ChaosNode> nodes() {
    return nodes;
  }

  List<ChaosNode> diskless() {
    return diskless;
  }

  List<Place> disklessPlaces() {
    return disklessPlaces;
  }

  /** Returns the nodes and the members without a disk. */
  List<ChaosNode> everyone() {
    return Stream.concat(nodes.stream(), diskless.stream()).toList();
  }

  BookingsDatabase database() {
    return Objects.requireNonNull(database, "only the journal has a database");
  }

  VersionedBucket bucket() {
    return Objects.requireNonNull(bucket, "only the wallet has a bucket");
  }

  /** Returns the port on which the nodes of billing call their payment provider. */
  int providerPort() {
    return providerPort;
  }

  List<Place> places() {
    return places;
  }

  /** The disk of a place, which exists if a fault of the run needs it. */
  OwnDisk disk(int place) {
    return disks.get(place);
  }

  /** True if one node at least knows that the cluster has let another node go. */
  boolean isGone(String id) {
    for (ChaosNode node : expected()) {
      Reply reply = client.get(node.process(), "/cluster/nodes");
      if (reply.status() == 200) {
        for (JsonNode each : reply.json().get("nodes")) {
          if (each.get("id").asText().equals(id) && each.get("state").asText().equals("gone")) {
            return true;
          }
        }
      }
    }
    return false;
  }

  Link link(Fault.Direction direction) {
    Link link = links.get(direction);
    if (link == null) {
      throw new IllegalArgumentException("no such connection: " + direction);
    }
    return link;
  }

  List<Link> links() {
    return List.copyOf(links.values());
  }

  void startAll() throws IOException {
    for (ChaosNode node : expected()) {
      node.start();
    }
    for (ChaosNode member : diskless) {
      member.start();
    }
  }

  /** Kills all at once and starts them again: what they say afterwards comes from their disks. */
  void restartAll() throws IOException, InterruptedException {
    for (ChaosNode node : nodes) {
      node.kill();
    }
    for (ChaosNode node : nodes) {
      node.mayRun();
    }
  }

  /** Those that run, or should. */
  List<ChaosNode> expected() {
    return nodes.stream().filter(ChaosNode::isExpected).toList();
  }

  /** True if each node is ready, is lost, or was damaged and reports nothing but damage. */
  boolean allReady() {
    return expected().stream().allMatch(this::isReady);
  }

  boolean isReady(ChaosNode node) {
    Reply reply = client.get(node.process(), "/health/ready");
    if (reply.status() != 503 || !node.isDamaged()) {
      return reply.status() == 200;
    }
    List<String> problems = new ArrayList<>();
    reply.json().path("problems").forEach(problem -> problems.add(problem.asText()));
    return NodeLogs.areDamage(problems);
  }

  /** True if a node with damaged files reports that its replica of the partition has failed. */
  private boolean hasFailed(ChaosNode node, int partition) {
    if (node.isDamaged()) {
      for (JsonNode status : partitions(node).orElse(NullNode.instance)) {
        if (status.get("id").asInt() == partition
            && status.get("state").asText().equals("failed")) {
          return true;
        }
      }
    }
    return false;
  }

  /** Number of snapshots taken, as far as the nodes' logs say. */
  long snapshots() throws IOException {
    return count(" saved snapshot ");
  }

  /** Number of snapshots delivered to nodes that needed one, as far as the nodes' logs say. */
  long snapshotsSent() throws IOException {
    return count("sent its snapshot at index ");
  }

  private long count(String text) throws IOException {
    long count = 0;
    for (ChaosNode node : nodes) {
      for (NodeProcess process : node.processes()) {
        count += NodeLogs.lines(process).stream().filter(line -> line.contains(text)).count();
      }
    }
    return count;
  }

  /** Lost nodes and failed replicas at the end of a run, for people. */
  List<String> losses() {
    List<String> losses = new ArrayList<>();
    for (ChaosNode node : nodes) {
      if (node.lost() != null) {
        losses.add(node + " is lost: " + node.lost());
      }
      for (JsonNode status : partitions(node).orElse(NullNode.instance)) {
        int partition = status.get("id").asInt();
        if (node.isExpected() && hasFailed(node, partition)) {
          losses.add(node + " has failed in partition " + partition);
        }
      }
    }
    return losses;
  }

  /** Returns the partitions in a node's map, by position; none if it does not answer. */
  List<Ranges.Partition> map(ChaosNode node) {
    Reply reply = client.get(node.process(), "/cluster/partitions");
    List<Ranges.Partition> all = new ArrayList<>();
    if (reply.status() == 200) {
      for (JsonNode each : reply.json().get("partitions")) {
        if (each.has("first")) {
          all.add(Ranges.Partition.of(each));
        }
      }
    }
    return all;
  }

  Optional<JsonNode> partitions(ChaosNode node) {
    Reply reply = client.get(node.process(), "/raft/partitions");
    return reply.status() == 200 ? Optional.of(reply.json().get("partitions")) : Optional.empty();
  }

  /**
   * Distinct digests of a partition's replicas, a single one if all are equal. Lost nodes, and
   * replicas that have failed since they were damaged, do not count. But for these, there must be
   * as many replicas as in the beginning.
   */
  Set<JsonNode> digests(int partition) {
    Set<JsonNode> digests = new HashSet<>();
    int replicas = 0;
    for (ChaosNode node : expected()) {
      if (hasFailed(node, partition)
          || (options.places() > options.nodes() && !holds(node, partition))) {
        continue;
      }
      replicas++;
      Reply reply = digest(node, partition);
      digests.add(reply.status() == 200 ? reply.json() : refusal(node, reply));
    }
    long damaged = nodes.stream().filter(ChaosNode::isDamaged).count();
    if (replicas > options.nodes() || replicas < options.nodes() - damaged) {
      digests.add(TextNode.valueOf("there are " + replicas + " replicas"));
    }
    return digests;
  }

  Reply digest(ChaosNode node, int partition) {
    return client.get(node.process(), "/kv-digest?partition=" + partition);
  }

  private boolean holds(ChaosNode node, int partition) {
    for (JsonNode status : partitions(node).orElse(NullNode.instance)) {
      if (status.get("id").asInt() == partition) {
        return true;
      }
    }
    return false;
  }

  private static JsonNode refusal(ChaosNode node, Reply reply) {
    return TextNode.valueOf(node + " answered " + reply);
  }

  @Override
  public void close() throws IOException {
    for (OwnDisk disk : disks) {
      disk.stopHanging();
    }
    for (ChaosNode node : everyone()) {
      try {
        var unused = node.kill(); // counts as struck for good, so nobody starts it again
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    Proxy.close(proxies);
    if (database != null) {
      database.close();
    }
    if (bucket != null) {
      bucket.close();
    }
    while (!disks.isEmpty()) {
      disks.remove(disks.size() - 1).close();
    }
  }
}
