/** Spring AI integration and its Spring Boot auto-configuration. */
@NullMarked
package io.statehouse.springai;

import org.jspecify.annotations.NullMarked;
