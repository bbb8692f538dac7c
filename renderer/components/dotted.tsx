import { Fragment, type ReactNode } from 'react'

/** Joins non-empty values with dots, isolating the text direction of each. */
export const DotSeparated = ({ facts }: { facts: readonly (string | false | null | undefined)[] }): ReactNode =>
  facts
    .filter((fact): fact is string => typeof fact === 'string' && fact !== '')
    .map((fact, index) => (
      <Fragment key={fact}>
        {index > 0 && ' · '}
        <bdi>{fact}</bdi>
      </Fragment>
    ))
