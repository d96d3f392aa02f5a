/** The sign-ins that statehousectl saves, and their renewal. */
@NullMarked
package io.statehouse.cli.credentials;

import org.jspecify.annotations.NullMarked;
