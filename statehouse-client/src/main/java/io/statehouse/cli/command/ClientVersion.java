package io.statehouse.cli.command;

import picocli.CommandLine.IVersionProvider;

/** The version of statehousectl itself; the command {@code version} asks the cluster for its own. */
final class ClientVersion implements IVersionProvider {
    @Override
    public String[] getVersion() {
        String version = ClientVersion.class.getPackage().getImplementationVersion();
        return new String[] {"statehousectl " + (version == null ? "(development build)" : version)};
    }
}
