package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PathTextTest {
  @Test
  void refusesWhatJavaCouldNotDecodeOrCannotEncode() {
    for (String text : new String[] {"donn\uFFFD\uFFFDes", "half\uD800"}) {
      assertThatThrownBy(() -> PathText.parse(text))
          .isInstanceOf(InvalidPathException.class)
          .hasMessageMatching("must be a path in .+, the character set of the locale.*");
    }
    assertThatThrownBy(() -> PathText.parse(" ")).hasMessageStartingWith("must be a path:");
  }

  @Test
  void refusesOnlyRelativePathsInAWorkingDirectoryThatJavaCouldNotDecode() {
    String here = "/home/andr\uFFFD\uFFFD";

    assertThatThrownBy(() -> PathText.parse("data", here))
        .hasMessageStartingWith("is relative, so the working directory must have a name in ");
    assertThat(PathText.parse("/my data", here)).isEqualTo(Path.of("/my data"));
    assertThat(PathText.parse("data", "/home/andre")).isEqualTo(Path.of("data"));
  }
}
