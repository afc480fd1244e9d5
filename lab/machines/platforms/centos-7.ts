import type { Platform } from './platform.ts';

const boxes = 'https://cloud.centos.org/centos/7/vagrant/x86_64/images/CentOS-7-x86_64-Vagrant-2004_01';

/**
 * CentOS 7.2 of 2015. Its box was only in HashiCorp's registry, which lab does not use, so this takes the 7.8
 * box from centos.org.
 */
export const centos7: Platform = {
  name: 'centos-7',
  title: 'CentOS 7.2',
  init: 'systemd',
  // systemd 219: one -f already bypasses the init system (halt(8) of that release, "Do not contact the init
  // system").
  haltNowCommand: 'halt -f',
  box: { name: 'centos/7', url: `${boxes}.LibVirt.box` },
  virtualboxBox: { name: 'centos/7', url: `${boxes}.VirtualBox.box` },
};
