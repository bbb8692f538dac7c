/** A model that runs on this computer. Implementation: `library/models`. */
export interface LocalModel<Result> {
  /** Also true of a damaged model: the user relies on it, so it must fail and not be skipped. */
  isInstalled(): Promise<boolean>
  /** Errors: `model-damaged`, `model-failed`, `too-many-requests`. */
  run(text: string): Promise<Result>
}
