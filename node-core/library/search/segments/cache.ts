/** Cache of decrypted blocks, with one byte limit across all accounts. */
import { LRUCache } from 'lru-cache'

export class BlockCache extends LRUCache<string, object> {
  constructor(bytes: number) {
    super({ maxSize: bytes })
  }
}
