// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** BM25 scoring and top-k selection. */
import { roles } from '../../../contract/content.ts'
import { documentRoles } from '../../../ports/documents.ts'
import { codeLength } from '../segments/columns.ts'

const k1 = 1.2
const b = 0.75

/** Subtracted per clause with only a fuzzy match. Exceeds any total score, so exact matches rank first. */
export const fuzzyPenalty = 4096

/** Score multiplier by document role: titles first, then prompts, answers and notes, then tool output. */
export const roleWeights: Float64Array = Object.assign(new Float64Array(256).fill(1), {
  [documentRoles.title]: 2,
  [documentRoles.mostlyToolUse]: 0.4,
  [documentRoles.toolUse]: 0.125,
  [roles.indexOf('system')]: 0.125,
  [roles.indexOf('tool')]: 0.125,
})

/** Inverse document frequency of a clause found in `matching` of `documents`. */
export const inverseDocumentFrequency = (documents: number, matching: number): number =>
  Math.log(1 + (documents - matching + 0.5) / (matching + 0.5))

/** BM25 length normalization, given the `average` word count. */
export const lengthNorm = (length: number, average: number): number => k1 * (1 - b + (b * length) / Math.max(1, average))

/** {@link lengthNorm} per length code. */
export const lengthNorms = (average: number): Float64Array => codeLength.map((length) => lengthNorm(length, average))

/** BM25 score for term frequency `times`. */
export const weight = (idf: number, times: number, norm: number): number => (idf * times * (k1 + 1)) / (times + norm)

/** Keeps the top `size` documents by score, with ties going to the lower number. Offer documents in ascending order. */
export class TopHits {
  readonly #size: number
  readonly #scores: Float64Array
  readonly #documents: Uint32Array
  count = 0

  constructor(size: number) {
    this.#size = size
    this.#scores = new Float64Array(size)
    this.#documents = new Uint32Array(size)
  }

  /** Adds a document, unless the heap is full and it does not beat the lowest score. */
  offer(score: number, document: number): void {
    if (this.count < this.#size) this.#up(this.count++, score, document)
    else if (score > this.#scores[0]!) this.#down(score, document)
  }

  /** The score to beat once the heap is full. */
  get least(): number {
    return this.count < this.#size ? Number.NEGATIVE_INFINITY : this.#scores[0]!
  }

  /** The results, best first. */
  sorted(): { score: number; document: number }[] {
    return Array.from({ length: this.count }, (_, i) => ({ score: this.#scores[i]!, document: this.#documents[i]! })).sort(
      (x, y) => y.score - x.score || x.document - y.document,
    )
  }

  /** Whether entry `i` is worse than (score, document). */
  #worse(i: number, score: number, document: number): boolean {
    return this.#scores[i]! < score || (this.#scores[i] === score && this.#documents[i]! > document)
  }

  #put(i: number, score: number, document: number): void {
    this.#scores[i] = score
    this.#documents[i] = document
  }

  #up(from: number, score: number, document: number): void {
    let i = from
    while (i > 0) {
      const parent = (i - 1) >>> 1
      if (this.#worse(parent, score, document)) break
      this.#put(i, this.#scores[parent]!, this.#documents[parent]!)
      i = parent
    }
    this.#put(i, score, document)
  }

  #down(score: number, document: number): void {
    let i = 0
    for (;;) {
      let child = i * 2 + 1
      if (child >= this.count) break
      if (child + 1 < this.count && this.#worse(child + 1, this.#scores[child]!, this.#documents[child]!)) child++
      if (!this.#worse(child, score, document)) break
      this.#put(i, this.#scores[child]!, this.#documents[child]!)
      i = child
    }
    this.#put(i, score, document)
  }
}
