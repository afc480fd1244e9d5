import type { Platform } from './platform.ts';

const boxes = 'https://cloud.centos.org/centos/7/vagrant/x86_64/images/CentOS-7-x86_64-Vagrant-2004_01';

/** CentOS 7.2 of 2015. Its box was in HashiCorp's registry; the project's own server has 7.8. */
export const centos7: Platform = {
  name: 'centos-7',
  title: 'CentOS 7.2',
  init: 'systemd',
  // systemd 219: one -f already leaves the init system out (halt(8) of that release, "Do not contact the init system").
  haltNowCommand: 'halt -f',
  box: { name: 'centos/7', url: `${boxes}.LibVirt.box` },
  virtualboxBox: { name: 'centos/7', url: `${boxes}.VirtualBox.box` },
};
