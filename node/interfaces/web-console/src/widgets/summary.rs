//! The tables of the manager's report.

use maud::{Html, html};
use report::summary::Table;

pub fn table(table: &Table) -> Html {
    let id = table.id;
    html! {
        section.panel id=(id) aria-labelledby={ (id) "-title" } {
            header { h2 id={ (id) "-title" } { (table.title) } }

            @if table.rows.is_empty() {
                p.none { (table.empty) }
            } @else {
                div.scroll { table {
                    thead { tr {
                        @for (index, name) in table.columns.iter().enumerate() {
                            th.r[index > 0] scope="col" { (name) }
                        }
                    } }
                    tbody {
                        @for row in &table.rows {
                            tr {
                                @for (index, cell) in row.iter().enumerate() {
                                    @if index == 0 {
                                        th scope="row" { (cell) }
                                    } @else {
                                        td.r { (cell) }
                                    }
                                }
                            }
                        }
                    }
                } }
            }
        }
    }
}
