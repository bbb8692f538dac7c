import { Search, X } from 'lucide-react'
import type { ComponentProps } from 'react'
import { useText } from '../../app/language/language.tsx'
import css from './search-field.module.css'

export interface SearchFieldProps extends Omit<ComponentProps<'input'>, 'onChange' | 'value' | 'size'> {
  label: string
  value: string
  change: (next: string) => void
  large?: boolean
}

/** A search input. Autocomplete is off so the browser does not store queries. */
export function SearchField({ label, value, change, large = false, className, ...rest }: SearchFieldProps) {
  const text = useText()
  return (
    <div className={[css.field, className].filter(Boolean).join(' ')} data-large={large || undefined}>
      <Search size={large ? 20 : 16} aria-hidden />
      <input
        type="search"
        // With `auto`, an empty field and its placeholder would always be left-to-right.
        dir={value === '' ? undefined : 'auto'}
        aria-label={label}
        placeholder={label}
        value={value}
        onChange={(event) => change(event.target.value)}
        autoComplete="off"
        autoCorrect="off"
        autoCapitalize="off"
        spellCheck={false}
        {...rest}
      />
      {value !== '' && (
        <button
          type="button"
          className={css.clear}
          aria-label={text('app.clear')}
          title={text('app.clear')}
          onClick={(event) => {
            change('')
            event.currentTarget.parentElement?.querySelector('input')?.focus()
          }}
        >
          <X size={16} aria-hidden />
        </button>
      )}
    </div>
  )
}
