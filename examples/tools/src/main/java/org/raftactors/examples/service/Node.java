package org.raftactors.examples.service;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.examples.process.NodeProcess;

/** A program on a host, which serves HTTP and can be started again and again. */
public final class Node {

  private final String id;
  private final Host host;
  private final int port;
  private final SocketAddress http;
  private final List<String> command;
  private final Path log;
  private volatile NodeProcess process;

  Node(String id, Host host, int port, List<String> command, Path home) {
    this.id = id;
    this.host = host;
    this.port = port;
    this.http = host.reach(port);
    this.command = host.command(command);
    this.log = home.resolve(id + ".log");
    this.process = prepare(this.command);
  }

  private NodeProcess prepare(List<String> line) {
    var address = InetSocketAddress.createUnresolved(Host.LOOPBACK, port);
    return new NodeProcess(Path.of("/usr/bin/env"), id, address, List.of(), line, log);
  }

  void launch(boolean isIdle) throws IOException {
    process = prepare(isIdle ? Priorities.idle(command) : command);
    process.start();
  }

  /** Returns the process of the latest start. */
  public NodeProcess process() {
    return process;
  }

  public Host host() {
    return host;
  }

  SocketAddress http() {
    return http;
  }

  @Override
  public String toString() {
    return id;
  }
}
