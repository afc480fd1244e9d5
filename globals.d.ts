// TypeScript's own declaration of `Map.groupBy` does not say that every group has at least one item.
interface MapConstructor {
  groupBy<Key, Item>(
    items: Iterable<Item>,
    keyOf: (item: Item, index: number) => Key,
  ): Map<Key, [Item, ...Item[]]>;
}
