import css from './progress.module.css'

/** A progress bar. `part` is 0 to 1, or undefined if indeterminate. `label` is its accessible name. */
export const Progress = ({ label, part }: { label: string; part: number | undefined }) => (
  <progress className={css.progress} aria-label={label} max={1} {...(part === undefined ? {} : { value: part })} />
)
