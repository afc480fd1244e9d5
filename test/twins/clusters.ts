/**
 * The clusters in test/fixtures/clusters that together run every real agent and service of a twin.
 * They are not models for a real cluster. Each has at most one web server and one iSCSI target, because these
 * share a port.
 */
export const coveringClusters = ['all-heartbeat', 'all-keepalived', 'all-lio', 'all-lvm', 'all-tgt'];

/** The first card in VirtualBox, KVM and VMware, a card on the mainboard, and a VLAN on a bond. */
export const usualInterfaces = ['enp0s3', 'ens3', 'ens192', 'eno1', 'bond0.10'];
