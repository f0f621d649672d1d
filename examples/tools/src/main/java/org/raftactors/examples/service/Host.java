package org.raftactors.examples.service;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;

/** The place where a node's process runs. */
public interface Host {

  String LOOPBACK = "127.0.0.1";

  /** The network of this process, where all nodes listen on loopback. */
  Host LOCAL =
      new Host() {
        @Override
        public String address() {
          return LOOPBACK;
        }

        @Override
        public List<String> command(List<String> words) {
          return words;
        }

        @Override
        public SocketAddress reach(int port) {
          return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }
      };

  /** Returns the IP address at which other nodes reach this host. */
  String address();

  /** Returns a command line whose process becomes the given program on this host. */
  List<String> command(List<String> words);

  /** Returns the address at which this process reaches a port of the host's loopback. */
  SocketAddress reach(int port);
}
