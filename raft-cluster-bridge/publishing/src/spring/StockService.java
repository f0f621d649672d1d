// #all
package com.example;

import com.example.Stock.*;
import org.raftactors.cluster.*;
import org.raftactors.spring.RaftHttp;
import org.raftactors.state.StateStore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
public class StockService {
  public static void main(String[] args) {
    SpringApplication.run(StockService.class, args);
  }

  // #service
  @Bean
  RaftApplication<Change, String, Level> stock(StateStore store) {
    return RaftApplication.of(Stock.CODECS, store.recording(new Stock()));
  }

  @RestController
  record Items(RaftHttp<Change, String, Level> raft) {
    record Amount(int by) {}

    @PostMapping("/items/{item}")
    Object change(@PathVariable String item, @RequestBody Amount amount) {
      var change = new Change(item, amount.by());
      return raft.write(change, level -> WebReply.of(level.accepted() ? 200 : 409, level));
    }

    @GetMapping("/items/{item}")
    Object level(@PathVariable String item) {
      return raft.read(item);
    }
  }
  // #service
}
// #all
