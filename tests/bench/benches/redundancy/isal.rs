//! Bindings to ISA-L, a SIMD erasure coder. Loaded at run time, so it is not a build dependency.
#![allow(unsafe_code, reason = "calls a C library that only this benchmark uses")]

use std::ffi::c_int;

use libloading::Library;

use crate::common::{BenchResult, package};

const NAME: &str = "libisal.so.2";
const PACKAGE: &str = "libisal2";
/// Size of the precomputed table per coefficient.
const TABLE_BYTES: usize = 32;

type GenMatrix = unsafe extern "C" fn(*mut u8, c_int, c_int);
type InvertMatrix = unsafe extern "C" fn(*mut u8, *mut u8, c_int) -> c_int;
type InitTables = unsafe extern "C" fn(c_int, c_int, *mut u8, *mut u8);
type EncodeData = unsafe extern "C" fn(c_int, c_int, c_int, *mut u8, *mut *mut u8, *mut *mut u8);

/// The library and an encoding matrix with one row per member.
pub(crate) struct Isal {
    invert_matrix: InvertMatrix,
    init_tables: InitTables,
    encode_data: EncodeData,
    data: usize,
    matrix: Vec<u8>,
    /// Keeps the function pointers valid.
    _library: Library,
}

impl Isal {
    /// Loads the library and builds the matrix for the given scheme.
    pub(crate) fn open(data: usize, parity: usize) -> BenchResult<Self> {
        // SAFETY: loading only runs the library's SIMD dispatch.
        let library = package::find_or_install(PACKAGE, || unsafe { Library::new(NAME) }.ok())?;
        // SAFETY: these are the library's own declarations, as in its erasure_code.h and
        // gf_vect_mul.h.
        let (gen_matrix, invert_matrix, init_tables, encode_data) = unsafe {
            (
                *library.get::<GenMatrix>(b"gf_gen_cauchy1_matrix\0")?,
                *library.get::<InvertMatrix>(b"gf_invert_matrix\0")?,
                *library.get::<InitTables>(b"ec_init_tables\0")?,
                *library.get::<EncodeData>(b"ec_encode_data\0")?,
            )
        };
        let mut matrix = vec![0; (data + parity) * data];
        // SAFETY: the matrix has the rows and columns that are passed.
        unsafe { gen_matrix(matrix.as_mut_ptr(), int(data + parity)?, int(data)?) };
        Ok(Self { invert_matrix, init_tables, encode_data, data, matrix, _library: library })
    }

    pub(crate) fn encode(&self, data: &[Vec<u8>], parity: &mut [Vec<u8>]) -> BenchResult<()> {
        self.combine(
            &self.matrix[self.data * self.data..],
            &data.iter().collect::<Vec<_>>(),
            parity,
        )
    }

    /// Rebuilds the data members `lost`. `from` must have as many members as the stripe has data
    /// members.
    pub(crate) fn rebuild(
        &self,
        from: &[(usize, &Vec<u8>)],
        lost: &[usize],
        results: &mut [Vec<u8>],
    ) -> BenchResult<()> {
        let data = self.data;
        let mut rows: Vec<u8> =
            from.iter().flat_map(|(at, _)| self.row(&self.matrix, *at)).copied().collect();
        let mut inverse = vec![0; data * data];
        if rows.len() != inverse.len() {
            return Err("ISA-L needs as many members as there are data members".into());
        }
        // SAFETY: both are square matrices of this size.
        if unsafe { (self.invert_matrix)(rows.as_mut_ptr(), inverse.as_mut_ptr(), int(data)?) } != 0
        {
            return Err("ISA-L cannot invert the matrix".into());
        }
        let wanted: Vec<u8> = lost.iter().flat_map(|at| self.row(&inverse, *at)).copied().collect();
        self.combine(&wanted, &from.iter().map(|(_, member)| *member).collect::<Vec<_>>(), results)
    }

    fn row<'a>(&self, matrix: &'a [u8], at: usize) -> &'a [u8] {
        &matrix[at * self.data..(at + 1) * self.data]
    }

    /// Computes each result as a linear combination of the inputs.
    fn combine(
        &self,
        coefficients: &[u8],
        inputs: &[&Vec<u8>],
        results: &mut [Vec<u8>],
    ) -> BenchResult<()> {
        let length = inputs.first().map_or(0, |input| input.len());
        let equal = inputs.iter().all(|input| input.len() == length)
            && results.iter().all(|out| out.len() == length);
        if !equal || inputs.len() != self.data || coefficients.len() != inputs.len() * results.len()
        {
            return Err("ISA-L needs members of one length, and a coefficient for each pair".into());
        }

        let rows = int(results.len())?;
        let columns = int(inputs.len())?;
        let mut coefficients = coefficients.to_vec();
        let mut tables = vec![0; TABLE_BYTES * coefficients.len()];
        let mut from: Vec<*mut u8> = inputs.iter().map(|input| input.as_ptr().cast_mut()).collect();
        let mut to: Vec<*mut u8> = results.iter_mut().map(Vec::as_mut_ptr).collect();

        // SAFETY: the tables have the required size, all members have `length` bytes, and only the
        // results are written.
        unsafe {
            (self.init_tables)(columns, rows, coefficients.as_mut_ptr(), tables.as_mut_ptr());
            (self.encode_data)(
                int(length)?,
                columns,
                rows,
                tables.as_mut_ptr(),
                from.as_mut_ptr(),
                to.as_mut_ptr(),
            );
        }
        Ok(())
    }
}

fn int(number: usize) -> BenchResult<c_int> {
    Ok(c_int::try_from(number)?)
}
