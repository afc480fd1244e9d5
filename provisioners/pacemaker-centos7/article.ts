import { centos7 } from '../../lab/machines/platforms/centos-7.ts';
import { topology } from './layout.ts';
import type { Article } from '../parts/period-edition.ts';

export const article: Article = {
  title: 'CentOS 7 で DRBD/Pacemaker/Corosync で High Availability NFS',
  author: 'not named',
  date: '06/2016',
  language: 'ja',
  platform: centos7,
  topology,
};

/** Section titles of the article, as it prints them. */
export const section = {
  machines: 'Vagrant',
  packages: 'パッケージのインストール',
  drbd: 'DRBD',
  corosync: 'Corosync',
  pacemaker: 'Pacemaker',
  clients: 'クライアントからマウント',
  failure: '障害発生',
  monitorStarts: 'ノード起動時の monitor で NFS Server が開始してしまう問題',
  cloned: 'nfsserver はクローンリソースでも良い?',
} as const;
