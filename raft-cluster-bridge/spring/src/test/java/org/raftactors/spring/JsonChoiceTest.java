package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.mock.env.MockEnvironment;

class JsonChoiceTest {

  private static final String GSON = "com.google.gson.Gson";
  private static final String BY_BOOT = JsonChoice.OF_BOOT_3 + "Converters";

  private final MockEnvironment settings = new MockEnvironment();

  @ParameterizedTest
  @CsvSource({GSON + ", gson", "jakarta.json.bind.Jsonb, jsonb"})
  void start_isRefused_ifBootHasChosenJacksonBesideAnotherLibrary(String library, String value) {
    assertThatThrownBy(() -> check(library, BY_BOOT))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("spring.http.converters.preferred-json-mapper to '" + value + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "mvc"})
  void start_goesOn_withANamedChoice(String section) {
    settings.setProperty("spring." + section + ".converters.preferred-json-mapper", "jackson");

    assertThatCode(() -> check(GSON, BY_BOOT)).doesNotThrowAnyException();
  }

  @Test
  void start_goesOn_withOnlyJacksonOrTheApplicationsOwnConverter() {
    assertThatCode(() -> check("none", BY_BOOT)).doesNotThrowAnyException();
    assertThatCode(() -> check(GSON, "ownConfiguration")).doesNotThrowAnyException();
  }

  private void check(String presentClass, String makerOfConverter) {
    var beans = new DefaultListableBeanFactory();
    beans.setBeanClassLoader(
        new ClassLoader(null) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(presentClass)) {
              byte[] empty = ClassFile.of().build(ClassDesc.of(name), type -> {});
              return defineClass(name, empty, 0, empty.length);
            }
            throw new ClassNotFoundException(name);
          }
        });
    beans.registerSingleton("environment", settings);
    var converter = new RootBeanDefinition(Object.class);
    converter.setFactoryBeanName(makerOfConverter);
    beans.registerBeanDefinition(JsonChoice.CONVERTER, converter);
    new JsonChoice().postProcessBeanFactory(beans);
  }
}
