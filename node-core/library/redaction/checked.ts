/** The type of what an assistant may be given. A plain string is not assignable to it, so forgetting the filter is a type error. */

declare const checked: unique symbol
/** Has passed the assistant's filter. */
export type Checked<T> = T & { readonly [checked]: true }
export type AssistantText = Checked<string>

type WithCheckedTexts<T> = T extends string
  ? string extends T
    ? AssistantText
    : T
  : T extends object
    ? { [Key in keyof T]: WithCheckedTexts<T[Key]> }
    : T

/** Cuts or rearranges what was checked. `make` must take its text from `source` alone. */
export const fromChecked = <Source extends Checked<unknown>, Made>(source: Source, make: (source: Source) => Made) =>
  make(source) as WithCheckedTexts<Made>

/** A template for our own words. No plain string can be put into it. */
export const ownText = <const Values extends readonly (string | number)[]>(
  words: TemplateStringsArray,
  ...values: Values & { [At in keyof Values]: string extends Values[At] ? never : unknown }
): AssistantText => String.raw({ raw: words }, ...values) as AssistantText
