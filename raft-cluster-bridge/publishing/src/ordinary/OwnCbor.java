package com.example;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.converter.cbor.MappingJackson2CborHttpMessageConverter;

/** Keeps Spring's converter for CBOR, as {@code spring.md} describes. */
@Configuration
@Profile("cbor")
class OwnCbor {
  @Bean
  MappingJackson2CborHttpMessageConverter cborConverter() {
    return new MappingJackson2CborHttpMessageConverter();
  }
}
